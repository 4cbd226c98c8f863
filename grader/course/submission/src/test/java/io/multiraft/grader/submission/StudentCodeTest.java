// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import static io.multiraft.grader.files.FileAccess.write;
import static io.multiraft.grader.testing.Programs.git;
import static io.multiraft.grader.testing.SampleFiles.LAB1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.multiraft.grader.course.Course;
import io.multiraft.grader.submission.RejectedSubmissionException.Reason;
import io.multiraft.grader.testing.Programs;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The code of a student is found in any kind of submission, and hostile archives do no harm. */
class StudentCodeTest {
    private static final String SOURCE = "package io.multiraft.lab1; class MyRaft {}";
    private static final String GIVEN_FILE = "lab1-raft/src/main/java/io/multiraft/raft/Raft.java";

    @TempDir
    private Path folder;

    private Path submissions;

    @BeforeEach
    void createHomeWithGivenCode() throws IOException {
        submissions = Files.createDirectory(folder.resolve("submissions"));
        write(folder.resolve("home").resolve(GIVEN_FILE), "interface Raft {\n}\n");
    }

    private StudentCode read() throws RejectedSubmissionException {
        List<Submission> all = Submission.in(submissions, Map.of());
        assertThat(all).hasSize(1);
        return StudentCode.read(all.get(0), "lab1", folder.resolve("home"));
    }

    private void assertRejected(Reason reason, String message) {
        assertThatThrownBy(this::read)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RejectedSubmissionException.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(reason));
    }

    private void zip(String name, Map<String, String> texts) {
        write(submissions.resolve(name), SampleFiles.zip(Maps.transformValues(texts, SampleFiles::bytes)));
    }

    private List<String> names() {
        return Lists.transform(Submission.in(submissions, Map.of()), Submission::name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                LAB1, // a whole repository
                "my project/labs-main/" + LAB1,
                "src/main/java/io/multiraft/lab1/",
                "", // only the files of the package
                "作业 1/"
            })
    void theCodeIsFoundInAnyFolder(String where) throws Exception {
        write(submissions.resolve("alice").resolve(where + "MyRaft.java"), SOURCE);
        write(
                submissions.resolve("alice").resolve(where + "log/Log.java"),
                "package io.multiraft.lab1.log; class Log {}");
        write(submissions.resolve("alice/__MACOSX/._MyRaft.java"), "\0");
        write(submissions.resolve("alice/lab1-raft/target/copy/MyRaft.java"), SOURCE);
        write(submissions.resolve("alice/lab1-raft/src/test/java/io/multiraft/lab1/MyTest.java"), SOURCE);
        assertThat(read().files()).containsOnlyKeys(LAB1 + "MyRaft.java", LAB1 + "log/Log.java");
    }

    @Test
    void archivesCreatedOnWindowsCanContainChineseNames() throws Exception {
        Map<String, byte[]> files = Map.of("作业/MyRaft.java", SampleFiles.bytes(SOURCE));
        write(submissions.resolve("王小明.zip"), SampleFiles.zip(files, Charset.forName("GBK")));

        assertThat(names()).containsExactly("王小明");
        assertThat(read().files()).containsOnlyKeys(LAB1 + "MyRaft.java");
    }

    @Test
    void aFolderCanContainASingleArchive() throws Exception {
        zip("Alice_123_file/code.zip", Map.of("MyRaft.java", SOURCE));
        assertThat(read().files()).containsOnlyKeys(LAB1 + "MyRaft.java");
    }

    @Test
    void linksInArchivesAreIgnored() throws Exception {
        try (OutputStream file = Files.newOutputStream(submissions.resolve("bob.tar.gz"));
                TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(file))) {
            TarArchiveEntry link = new TarArchiveEntry("Link.java", TarConstants.LF_SYMLINK);
            link.setLinkName("/etc/passwd");
            tar.putArchiveEntry(link);
            tar.closeArchiveEntry();
            byte[] text = SOURCE.getBytes(StandardCharsets.UTF_8);
            TarArchiveEntry source = new TarArchiveEntry("./MyRaft.java");
            source.setSize(text.length);
            tar.putArchiveEntry(source);
            tar.write(text);
            tar.closeArchiveEntry();
        }
        assertThat(read().files()).containsOnlyKeys(LAB1 + "MyRaft.java");
    }

    @Test
    void linksInFoldersAreNotFollowed() throws Exception {
        write(folder.resolve("other/MyRaft.java"), SOURCE);
        Files.createDirectory(submissions.resolve("eve"));
        Files.createSymbolicLink(submissions.resolve("eve/MyRaft.java"), folder.resolve("other/MyRaft.java"));
        assertRejected(Reason.EMPTY, "no Java files");
        Files.delete(submissions.resolve("eve/MyRaft.java"));
        Files.delete(submissions.resolve("eve"));
        Files.createSymbolicLink(submissions.resolve("eve"), folder.resolve("other"));
        assertRejected(Reason.UNREADABLE, "symbolic link");
    }

    static Stream<Arguments> invalidPaths() {
        return Stream.of(
                Arguments.of("must not contain \"..\"", Map.of("../../MyRaft.java", SOURCE)),
                Arguments.of("a path that is not valid: a?b/MyRaft.java", Map.of("a\0b/MyRaft.java", SOURCE)),
                Arguments.of("is not valid", Map.of("My\0Raft.java", SOURCE)),
                Arguments.of("too long", Map.of("MyRaft".repeat(50) + ".java", SOURCE)),
                Arguments.of("too long", Map.of("MyRaft.java", SOURCE, "a/".repeat(100) + "B.java", "")),
                Arguments.of("also that of a folder", Map.of("A.java", SOURCE, "A.java/src.java", "class B {}")),
                Arguments.of("in ?[2J/ and b/", Map.of("\033[2J/A.java", SOURCE, "b/A.java", SOURCE + " ")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidPaths")
    void invalidPathsAreRejected(String message, Map<String, String> files) {
        zip("eve.zip", files);
        assertRejected(Reason.UNREADABLE, message);
    }

    @Test
    void archivesWithTooMuchSourceCodeAreRejected() throws IOException {
        zip("eve.zip", Map.of("MyRaft.java", SOURCE + " ".repeat(3_000_000)));
        assertThat(Files.size(submissions.resolve("eve.zip"))).isLessThan(10_000);
        assertRejected(Reason.UNREADABLE, "too much source code");
    }

    @Test
    void damagedAndUnknownArchivesAreRejected() throws IOException {
        write(submissions.resolve("eve.zip"), "PK but no archive");
        assertRejected(Reason.UNREADABLE, "is damaged");
        write(submissions.resolve("eve.zip"), "Rar!");
        assertRejected(Reason.UNREADABLE, "not an archive in a supported format");
    }

    @Test
    void anArchiveCannotDemandGigabytesOfMemory() throws IOException {
        Files.write(submissions.resolve("eve.tar"), new byte[] {0x1f, (byte) 0x9d, (byte) 0x9e, 0, 0, 0});
        assertRejected(Reason.UNREADABLE, "not an archive in a supported format");
    }

    @Test
    @Tag("ci")
    void aNameThatCannotBeDecodedDoesNotLeadToTheArchiveOfAnotherStudent() throws Exception {
        zip(".bob.zip", Map.of(LAB1 + "MyRaft.java", SOURCE));
        String script = "echo PK > $(printf '\\377').zip && ln -s ../.bob.zip $(printf '\\357\\277\\275').zip";
        Process shell = new ProcessBuilder("/bin/sh", "-c", script)
                .directory(Files.createDirectory(submissions.resolve("eve")).toFile())
                .start();
        assumeTrue(shell.waitFor() == 0, "the file system accepts any bytes in names");
        assertRejected(Reason.UNREADABLE, "unknown encoding");
    }

    @Test
    void aRepositoryCannotFindOutWhetherTheTargetOfALinkExists() throws IOException {
        Files.createDirectories(submissions.resolve("eve/objects"));
        Files.createDirectories(submissions.resolve("eve/refs"));
        Files.createSymbolicLink(submissions.resolve("eve/HEAD"), folder.resolve("target"));
        assertRejected(Reason.UNREADABLE, "refers to files outside of it");
        Files.createFile(folder.resolve("target"));
        assertRejected(Reason.UNREADABLE, "refers to files outside of it");
    }

    @Test
    void aFileWithAMillionEmptyLinesIsReadQuickly() throws IOException {
        zip("eve.zip", Map.of("MyRaft.java", "\n".repeat(1_000_000)));
        assertRejected(Reason.MISSING_FILES, "no file of the package io.multiraft.lab1");
    }

    @Test
    void submissionsWithoutTheLabAreRejected() throws IOException {
        write(submissions.resolve("hal/README.md"), "later");
        assertRejected(Reason.EMPTY, "no Java files");
        write(submissions.resolve("hal/Main.java"), "class Main {}");
        assertRejected(Reason.MISSING_FILES, "no file of the package io.multiraft.lab1");
    }

    @Test
    void aPackageMustNotOccurTwice() throws IOException {
        write(submissions.resolve("ian/monday/MyRaft.java"), SOURCE + " ");
        write(submissions.resolve("ian/tuesday/MyRaft.java"), SOURCE);
        assertRejected(Reason.UNREADABLE, "more than once: in monday/ and tuesday/");
    }

    @Test
    void changesToTheGivenCodeAreReported() throws Exception {
        write(submissions.resolve("gus/" + LAB1 + "MyRaft.java"), SOURCE);
        write(submissions.resolve("gus/" + GIVEN_FILE), "interface Raft {  \r\n}");
        assertThat(read().remarks()).isEmpty();
        write(submissions.resolve("gus/" + GIVEN_FILE), "interface Raft { void help(); }");
        assertThat(read().remarks()).singleElement().asString().contains("differs in Raft.java,");
    }

    @Test
    void commentsAndLayoutOfTheGivenCodeAreNoChange() throws Exception {
        write(
                folder.resolve("home/" + GIVEN_FILE),
                "import a.A;\nimport b.B;\n/** Old. */\ninterface Raft { String S = \"a // b\"; }");
        write(submissions.resolve("gus/" + LAB1 + "MyRaft.java"), SOURCE);
        String reworded = "import b.B; import a.A; // 新\r\ninterface Raft\r\n{\r\n\tString S=/* new */\"a // b\";\r\n}";
        write(submissions.resolve("gus/" + GIVEN_FILE), reworded);
        assertThat(read().remarks()).isEmpty();
        write(submissions.resolve("gus/" + GIVEN_FILE), reworded.replace("a // b", "a // c"));
        assertThat(read().remarks()).singleElement().asString().contains("differs in Raft.java,");
    }

    @Test
    void onlyTheGivenCodeOfTheLabsThatTheGradingUsesIsCompared() throws Exception {
        Path home = folder.resolve("home");
        List<String> given = Stream.of("lab1-raft", "lab2-kv", "lab3-configserver", "lab4-shardkv")
                .map(module -> module + "/src/main/java/io/multiraft/Given" + module.charAt(3) + ".java")
                .toList();
        for (String file : given) {
            write(home.resolve(file), "class Given {}");
            write(submissions.resolve("gus/" + file), "class Given { int changed; }");
        }
        write(submissions.resolve("gus/" + StudentCode.folderOf("lab3") + "A.java"), "package io.multiraft.lab3;");
        Submission gus = Submission.in(submissions, Map.of()).get(0);

        assertThat(StudentCode.read(gus, "lab3", home).remarks())
                .singleElement()
                .asString()
                .contains("in Given1.java, Given2.java, Given3.java, but");
        write(
                home.resolve(Course.PATH),
                "given = ['lab1', 'lab2']\nassignments = [{ name = 'balance', steps = ['3A'] }]");
        assertThat(StudentCode.read(gus, "balance", home).remarks())
                .singleElement()
                .asString()
                .contains("in Given3.java, but");
    }

    @Test
    void aBareGitRepositoryIsReadFromItsLastCommit() throws Exception {
        Path work = folder.resolve("work");
        write(work.resolve(LAB1 + "MyRaft.java"), SOURCE);
        Programs.commitAll(work);
        git(work, "clone", "-q", "--bare", ".", submissions.resolve("team 7").toString());
        assertThat(read().files()).containsOnlyKeys(LAB1 + "MyRaft.java");
    }

    private Path createRepository(String name) throws IOException {
        Path work = folder.resolve("work of " + name);
        write(work.resolve("MyRaft.java"), SOURCE);
        Programs.commitAll(work);
        return Files.move(
                work.resolve(".git"),
                Files.createDirectories(submissions.resolve(name)).resolve(".git"));
    }

    @Test
    void theConfigurationOfAGitRepositoryStartsNoPrograms() throws Exception {
        Path repository = createRepository("eve");
        write(repository.resolve("info/attributes"), "*.java filter=evil");
        git(repository, "config", "filter.evil.smudge", "echo changed");
        assertThat(read().files().get(LAB1 + "MyRaft.java")).isEqualTo(SOURCE.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aGitRepositoryCannotReferToThatOfAnotherStudent() throws Exception {
        Path other = createRepository("bob");
        Files.move(submissions.resolve("bob"), folder.resolve("bob"));
        Path otherObjects = folder.resolve("bob/.git/objects");
        Path repository = Files.createDirectories(submissions.resolve("eve/.git"));
        Files.createDirectories(repository.resolve("objects/info"));
        Files.createDirectory(repository.resolve("refs"));
        write(repository.resolve("HEAD"), "ref: refs/heads/main");
        write(repository.resolve("commondir"), "../../../bob/.git");
        assertThat(other).doesNotExist();
        assertRejected(Reason.UNREADABLE, "the last commit of the Git repository cannot be read");
        write(repository.resolve("objects/info/alternates"), otherObjects.toString());
        assertRejected(Reason.UNREADABLE, "refers to files outside of it");
        Files.delete(repository.resolve("objects/info/alternates"));
        Files.createSymbolicLink(repository.resolve("objects/pack"), otherObjects);
        assertRejected(Reason.UNREADABLE, "refers to files outside of it");
    }

    @Test
    void aGitRepositoryWithANamedPipeIsRejected() throws Exception {
        Path configuration = createRepository("eve").resolve("config");
        Files.delete(configuration);
        Programs.run(0, folder, "mkfifo", configuration.toString());
        assertRejected(Reason.UNREADABLE, "contains special files");
    }

    @Test
    void aGitRepositoryWithBillionsOfEmptyFoldersIsRejected() throws Exception {
        Path repository = createRepository("eve");
        String script = """
                tree=$(git mktree </dev/null)
                for depth in $(seq 12); do tree=$(printf "040000 tree $tree\\t%s\\n" $(seq 10) | git mktree); done
                git update-ref HEAD $(git -c user.name=a -c user.email=a@example.com commit-tree -m folders $tree)
                """;
        Programs.run(0, repository, "sh", "-ec", script);
        assertThatThrownBy(
                        () -> GitRepository.readCommit(repository, "HEAD", new SourceFiles(), Duration.ofMillis(200)))
                .isInstanceOf(RejectedSubmissionException.class);
    }

    @Test
    void aGitRepositoryWhoseHeadIsNotACommitIsRejected() throws Exception {
        Path repository = createRepository("eve");
        String script = "tree=$(git rev-parse 'HEAD^{tree}'); echo $tree > HEAD";
        Programs.run(0, repository, "sh", "-ec", script);
        assertRejected(Reason.UNREADABLE, "the last commit of the Git repository cannot be read");
    }

    @Test
    void anArchiveWithDeeplyNestedHeadersIsRejected() throws IOException {
        byte[] header = new byte[512];
        new TarArchiveEntry("name", TarConstants.LF_GNUTYPE_LONGNAME).writeEntryHeader(header);
        try (OutputStream file = Files.newOutputStream(submissions.resolve("eve.tar"))) {
            for (int i = 0; i < 50_000; i++) {
                file.write(header);
            }
        }
        assertThatThrownBy(this::read).isInstanceOf(RejectedSubmissionException.class);
    }

    @Test
    void aSingleRepositoryIsNotAcceptedAsTheSubmissionsFolder() throws IOException {
        write(submissions.resolve(LAB1 + "MyRaft.java"), SOURCE);
        write(submissions.resolve("pom.xml"), "");
        assertThatThrownBy(() -> Submission.in(submissions, Map.of())).hasMessageContaining("is a single repository");
    }

    @Test
    void aSubmissionCanHaveTheNameOfAModule() throws IOException {
        write(submissions.resolve(LAB1 + "MyRaft.java"), SOURCE);
        write(submissions.resolve("bob/MyRaft.java"), SOURCE);
        assertThat(names()).containsExactly("bob", "lab1-raft");
    }

    @Test
    void onlyThePackageOfTheGradedLabIsRequired() throws Exception {
        write(submissions.resolve("eve/lab2/X.java"), "package io.multiraft.lab1.lab2; class X {}");
        write(submissions.resolve("ian/X.java"), "package io.multiraft.lab2; class X {}");
        List<Submission> all = Submission.in(submissions, Map.of());
        assertThatThrownBy(() -> StudentCode.read(all.get(0), "lab2", folder.resolve("home")))
                .hasMessageContaining("no file of the package io.multiraft.lab2");
        assertThat(StudentCode.read(all.get(1), "lab2", folder.resolve("home")).files())
                .hasSize(1);
    }

    @Test
    void aPackageThatIsTooLargeToBeGradedIsRejected() throws IOException {
        for (String name : List.of("A", "B", "C")) {
            write(submissions.resolve("eve/" + name + ".java"), SOURCE + " ".repeat(1_500_000));
        }
        assertRejected(Reason.UNREADABLE, "at most 4 MB are allowed in the package io.multiraft.lab1");
    }

    @Test
    void aForgedNumberOfZipEntriesCannotFillTheMemory() throws IOException {
        ByteBuffer zip = ByteBuffer.allocate(102).order(ByteOrder.LITTLE_ENDIAN);
        long entries = 100_000_000;
        zip.putInt(0, 0x04034b50);
        zip.putInt(4, 0x06064b50).putLong(8, 44).putLong(28, entries).putLong(36, entries); // ZIP64 end record
        zip.putInt(60, 0x07064b50).putLong(68, 4).putInt(76, 1); // its locator
        zip.putInt(80, 0x06054b50).putInt(88, -1); // end record, which refers to the number above
        Files.write(submissions.resolve("eve.zip"), zip.array());
        assertThatThrownBy(this::read).isInstanceOf(RejectedSubmissionException.class);
    }

    @Test
    void aGitRepositoryWithHugeRefsIsRejected() throws Exception {
        Files.write(createRepository("eve").resolve("refs/large"), new byte[10_000_001]);
        assertRejected(Reason.UNREADABLE, "branches and tags");
    }

    @Test
    void theAttributesOfAGitRepositoryDoNotChangeTheEncoding() throws Exception {
        String source = "class B { int b = 1 + 1; }\n";
        write(folder.resolve("work of eve/B.java"), source);
        Path repository = createRepository("eve");
        Path work = folder.resolve("work of eve");
        write(work.resolve(".gitattributes"), "B.java text eol=crlf working-tree-encoding=UTF-16LE");
        Files.delete(work.resolve("B.java")); // so that Git does not convert it now
        String gitDir = "--git-dir=" + repository;
        git(work, gitDir, "add", ".gitattributes");
        git(work, gitDir, "commit", "-q", "-m", "encoding");
        assertThat(read().files()).containsEntry(LAB1 + "B.java", source.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void submissionsWithTheSameNameKeepTheirFileExtensions() throws IOException {
        zip("alice.zip", Map.of("MyRaft.java", SOURCE));
        write(submissions.resolve("Alice/MyRaft.java"), SOURCE);
        write(submissions.resolve("notes.txt"), "not a submission");
        assertThat(names()).containsExactly("Alice", "alice.zip");
    }

    @Test
    void twoSubmissionsNeverHaveTheSameName() throws IOException {
        for (String name : List.of("alice", "bob_", "bob\u202e")) {
            Files.createDirectory(submissions.resolve(name));
        }
        write(submissions.resolve("alice.zip"), "");
        write(submissions.resolve("alice.zip.zip"), "");
        assertThat(names()).containsExactly("alice", "alice.zip", "alice.zip_", "bob_", "bob__");
    }

    @Test
    void readingAnArchiveHasATimeLimit() throws IOException {
        zip("eve.zip", Map.of("MyRaft.java", SOURCE));
        assertThatThrownBy(() -> ArchiveReader.read(submissions.resolve("eve.zip"), new SourceFiles(), Duration.ZERO))
                .hasMessageContaining("takes too long");
    }

    @Test
    void theHeadersOfATarArchiveCannotFillTheMemory() throws IOException {
        TarArchiveEntry name = new TarArchiveEntry("name", TarConstants.LF_GNUTYPE_LONGNAME);
        name.setSize(2_000_000);
        byte[] archive = new byte[3_000_000];
        name.writeEntryHeader(archive);
        Files.write(submissions.resolve("eve.tar"), archive);
        assertRejected(Reason.UNREADABLE, "is damaged");
    }

    @Test
    void aSubpackageCannotMatchAPartOfAFolderName() throws Exception {
        // if the package began after "ab", the second file would have the path "../Out.java" in it
        zip("eve.zip", Map.of("abc/A.java", "package io.multiraft.lab1.c;", "ab../Out.java", ""));
        assertThat(read().files()).containsOnlyKeys(LAB1 + "A.java");
    }

    @Test
    void aNamedPipeIsNotAcceptedAsAnArchive() throws Exception {
        Programs.run(0, folder, "mkfifo", submissions.resolve("eve.zip").toString());
        assertRejected(Reason.UNREADABLE, "special file");
    }

    @Test
    void longNamesOfSubmissionsLeaveRoomForAFileExtension() throws IOException {
        write(submissions.resolve("e".repeat(250) + "1.zip"), "");
        write(submissions.resolve("e".repeat(250) + "2.zip"), "");
        assertThat(names()).doesNotHaveDuplicates().allMatch(name -> name.length() <= 200);
    }

    @Test
    void theAttributesOfAGitRepositoryDoNotChangeTheCode() throws Exception {
        write(folder.resolve("work of eve/.gitattributes"), "* export-subst\nMyRaft.java export-ignore");
        write(folder.resolve("work of eve/B.java"), "$Format:%B$");
        write(folder.resolve("work of eve/large.txt"), "a".repeat(3_000_000));
        createRepository("eve");
        assertThat(read().files())
                .hasSize(2)
                .containsEntry(LAB1 + "B.java", "$Format:%B$".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aMultiPackIndexCannotNameThePackOfAnotherStudent() throws Exception {
        Path repository = createRepository("eve");
        git(repository, "repack", "-adq");
        git(repository, "multi-pack-index", "write");
        Path packs = Files.move(repository.resolve("objects/pack"), folder.resolve("bob"));
        String index = Files.readString(packs.resolve("multi-pack-index"), StandardCharsets.ISO_8859_1);
        String name = index.substring(index.indexOf("pack-"), index.indexOf(".idx"));
        String outside = "../../../../../bob/";
        String shortName = name.substring(outside.length());
        for (String extension : List.of(".idx", ".pack")) {
            Files.move(packs.resolve(name + extension), packs.resolve(shortName + extension));
        }
        Files.writeString(
                Files.createDirectory(repository.resolve("objects/pack")).resolve("multi-pack-index"),
                index.replace(name, outside + shortName),
                StandardCharsets.ISO_8859_1);
        assertRejected(Reason.UNREADABLE, "cannot be read");
    }
}
