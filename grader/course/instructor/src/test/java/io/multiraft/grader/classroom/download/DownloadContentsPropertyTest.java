// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import static io.multiraft.grader.testing.SampleFiles.bytes;
import static io.multiraft.grader.testing.SampleFiles.zip;
import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.classroom.roster.Roster;
import io.multiraft.grader.classroom.roster.RosterReader;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.submission.Scope;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Whatever a download looks like, no file and no student is lost, and nobody gets the file of somebody else. */
class DownloadContentsPropertyTest {
    /** The last two are not in the roster. */
    private static final List<String> NAMES =
            List.of("Daya Lin", "Lin Wei", "José García", "王小明", "王小", "王伟", "王伟", "Wei Lindqvist", "王小明明");

    private static final int STUDENTS = NAMES.size() - 2;

    /** The placeholders are the name, the id, the login, a number of the file, and a number of the user. */
    private static final List<String> LAYOUTS = List.of(
            "%1$s_%2$s_%4$d_",
            "%1$s_LATE_%2$s_%4$d_",
            "%1$s_%5$d_assignsubmission_file_/%4$d-",
            "Lab 1_%3$s_attempt_2027-03-01-10-00-00_%4$d-",
            "%5$d-815 - %1$s - Mar 1, 2027 915 PM/%4$d-",
            "%2$s-%1$s/%4$d-",
            "%1$s (%4$d) ",
            "lab1-%3$s/%4$d/");

    record File(int person, String layout, String wrapper, String name) {
        String path(int number) {
            return wrapper
                    + layout.formatted(
                            NAMES.get(person),
                            id(person),
                            "u" + (char) ('a' + person),
                            number,
                            1001 + (person + 1) % STUDENTS + 100 * (person / STUDENTS))
                    + name;
        }
    }

    private static String id(int person) {
        return Integer.toString(1001 + person);
    }

    @Provide
    Arbitrary<List<File>> downloads() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, NAMES.size() - 1),
                        Arbitraries.of(LAYOUTS),
                        Arbitraries.of("", "", "Section A/"),
                        Arbitraries.of("lab1.zip", "Node.java", "report.pdf", "lab1.rar"))
                .as(File::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(12);
    }

    @Property(tries = 150, seed = "1")
    void eachFileHasOneOwnerOrIsReportedAndEachStudentIsFoundOrMissing(
            @ForAll("downloads") List<File> download, @ForAll boolean isArchive) throws IOException {
        try (TemporaryFolder temporary = new TemporaryFolder("lab-test-")) {
            Path folder = temporary.path();
            Map<String, byte[]> files = new TreeMap<>();
            Map<String, String> owners = new TreeMap<>();
            for (File file : download) {
                String path = file.path(500 + files.size());
                byte[] source = bytes("package io.multiraft.lab1; class Node {} // " + path);
                files.put(path, path.endsWith(".zip") ? zip(Map.of("Node.java", source)) : source);
                owners.put(path, id(file.person()));
            }
            FileAccess.writeAll(
                    folder, isArchive ? Map.of("download", zip(files)) : SampleFiles.below("download/", files));
            Roster roster = roster(folder);
            DownloadContents contents;
            try (Download opened = new Download(folder.resolve("download"))) {
                contents = DownloadContents.byRoster(
                        opened,
                        new StudentIndex(roster),
                        new AssignedFiles(List.of(), Map.of(), Map.of(), Repositories.NONE, List.of()),
                        new UploadReader("download", Scope.of(folder, "lab1"), Instant.EPOCH));
            }

            owners.forEach((path, owner) -> {
                Predicate<String> holdsFile = name -> path.equals(name) || path.startsWith(name + "/");
                List<String> places = new ArrayList<>();
                contents.groups()
                        .forEach(group -> group.uploads().stream()
                                .filter(holdsFile)
                                .forEach(name -> places.addAll(group.names())));
                contents.strays().stream()
                        .map(DownloadContents.UnownedFile::name)
                        .filter(holdsFile)
                        .forEach(name -> places.add("reported"));
                assertThat(places).as(path).singleElement().isIn(owner, "reported");
                if (List.of("1001", "1002", "1003", "1004", "1005").contains(owner)) {
                    assertThat(places).as(path).containsExactly(owner);
                }
            });
            assertThat(Stream.concat(
                            contents.names().stream(),
                            contents.missing().stream().map(Student::key)))
                    .containsExactlyInAnyOrderElementsOf(roster.byKey().keySet());
        }
    }

    private static Roster roster(Path folder) throws IOException {
        String rows = IntStream.range(0, STUDENTS)
                .mapToObj(person -> id(person) + ",u" + (char) ('a' + person) + "," + NAMES.get(person) + "\n")
                .collect(Collectors.joining());
        return RosterReader.read(
                Files.writeString(folder.resolve("roster.csv"), "id,login,name\n" + rows), Map.of(), note -> {});
    }
}
