// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import com.google.common.io.MoreFiles;
import io.multiraft.grader.classroom.roster.Match;
import io.multiraft.grader.classroom.roster.Student;
import io.multiraft.grader.classroom.roster.StudentIndex;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TextFile;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** The files in which Gradescope, Blackboard and Sakai say who has handed in a submission of one folder, and when. */
final class Receipts {
    private static final String GRADESCOPE = "submission_metadata.yml";
    private static final int MAX_RECEIPT_BYTES = 1_000;
    private static final Pattern RUBY_TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[ T](\\d\\d:\\d\\d:\\d\\d)[.\\d]* *(?:Z|UTC|([+-]\\d\\d:?\\d\\d))?");
    private static final Pattern BLACKBOARD_NAME = Pattern.compile("(?:Name|姓名|名称)[:：] *(.*?) *\\(.*");

    /** @param submitters the id, the e-mail address and the name of each */
    private record Entry(List<List<String>> submitters, String time) {}

    private final Map<String, Entry> gradescope = new HashMap<>();

    /**
     * Reads the receipts in {@code folder}.
     *
     * @throws IllegalArgumentException if Gradescope's file is damaged
     */
    Receipts(Path folder) {
        if (Files.isRegularFile(folder.resolve(GRADESCOPE), LinkOption.NOFOLLOW_LINKS)) {
            LoaderOptions options = new LoaderOptions();
            options.setCodePointLimit(Integer.MAX_VALUE); // it contains the reports of all attempts
            options.setMaxAliasesForCollections(Integer.MAX_VALUE);
            options.setTagInspector(tag -> true); // no objects are created
            try (var reader =
                    new InputStreamReader(Files.newInputStream(folder.resolve(GRADESCOPE)), StandardCharsets.UTF_8)) {
                fields(new Yaml(options).compose(reader))
                        .forEach((name, node) -> gradescope.put(name, entry(fields(node))));
            } catch (IOException | YAMLException e) {
                throw new IllegalArgumentException(
                        "the file " + GRADESCOPE + " of the download is damaged; export the submissions again", e);
            }
        }
    }

    private static Entry entry(Map<String, Node> fields) {
        List<List<String>> submitters = new ArrayList<>();
        if (fields.get("submitters") instanceof SequenceNode all) {
            for (Node submitter : all.getValue()) {
                submitters.add(Stream.of("sid", "email", "name")
                        .map(key -> text(fields(submitter).get(key)))
                        .toList());
            }
        }
        Node created = fields.get("created_at");
        return new Entry(submitters, utc(text(fields(created).getOrDefault("utc", created))));
    }

    private static String utc(String rubyTime) {
        Matcher time = RUBY_TIME.matcher(rubyTime);
        try {
            return time.matches()
                    ? LocalDateTime.parse(time.group(1) + "T" + time.group(2))
                            .toInstant(ZoneOffset.of(Objects.requireNonNullElse(time.group(3), "Z")))
                            .toString()
                    : null;
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Ruby writes a colon before each key. */
    private static Map<String, Node> fields(Node node) {
        Map<String, Node> fields = new HashMap<>();
        if (node instanceof MappingNode mapping) {
            for (var field : mapping.getValue()) {
                fields.put(text(field.getKeyNode()).replaceFirst("^:", ""), field.getValueNode());
            }
        }
        return fields;
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    /** The upload {@code path} of this folder, which is called {@code name} in the download. */
    Upload upload(Path path, String name, StudentIndex index) {
        String fileName = path.getFileName().toString();
        Label label = Label.of(fileName);
        Entry entry = gradescope.get(fileName);
        if (entry != null) {
            return new Upload(path, name, label.withTime(entry.time()), submitters(entry, index));
        }
        Match match = label.match(index);
        if (label.platform() == Label.Platform.BLACKBOARD && !match.hasOwner()) {
            String receipt = fileName.replaceFirst("(_\\d{4}(-\\d\\d){5}).*", "$1.txt");
            Matcher student = BLACKBOARD_NAME.matcher(firstLine(path.resolveSibling(receipt)));
            if (student.matches()) {
                Label withAccount = new Label(label.platform(), label.who(), label.who(), label.time());
                return new Upload(path, name, withAccount, index.match(student.group(1)));
            }
        } else if (Files.isDirectory(path.resolve("Submission attachment(s)"))) {
            String time = firstLine(path.resolve("timestamp.txt"))
                    .replaceFirst("^(\\d{4})(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)(\\d\\d)\\d*$", "$1-$2-$3T$4:$5:$6Z");
            return new Upload(path, name, label.withTime(Label.valid(time)), match);
        }
        return new Upload(path, name, label, match);
    }

    private static Match submitters(Entry entry, StudentIndex index) {
        Set<Student> students = new LinkedHashSet<>();
        List<Student> candidates = new ArrayList<>();
        boolean isCertain = true;
        for (List<String> submitter : entry.submitters()) {
            Match match = submitter.subList(0, 2).stream()
                    .filter(account -> !account.isEmpty())
                    .map(index::withAccount)
                    .filter(found -> found.size() == 1)
                    .findFirst()
                    .map(Match::of)
                    .orElseGet(() -> index.match(submitter.get(2)).uncertain());
            students.addAll(match.students());
            candidates.addAll(match.candidates());
            isCertain &= match.isCertain();
        }
        return students.isEmpty()
                ? Match.ambiguous(candidates)
                : new Match(List.copyOf(students), List.of(), isCertain);
    }

    private static String firstLine(Path file) {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        byte[] start = FileAccess.unchecked(MoreFiles.asByteSource(file).slice(0, MAX_RECEIPT_BYTES)::read);
        return TextFile.decode(start).text().lines().findFirst().orElse("").strip();
    }
}
