// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A rule of a handout, and the reason for it. All texts are in the reader's language.
 *
 * @param id for example {@code 1A.9}
 */
public record Rule(String id) {
    private static final Pattern NEXT_ITEM = Pattern.compile("\\n(?=- |\\||\\n)");

    /** Whether the catalogue has a question and a reason. It has none for the rules of an instructor's own step. */
    public boolean isExplained() {
        return Catalogue.find("why." + id + ".answer").isPresent();
    }

    /** A question to which the {@link #reason} is the answer. */
    public String question() {
        return Text.format("why." + id + ".question");
    }

    /** Why the rule exists. */
    public String reason() {
        return Text.format("why." + id + ".answer");
    }

    /** The item of the handout in {@code repository} that states the rule, or else its limits; and where to find it. */
    public String wording(Path repository) {
        Path page = repository.resolve(
                Text.page(LabStep.named(id.substring(0, 2)).page()).shown());
        List<String> items = List.of(NEXT_ITEM.split(Files.exists(page) ? TextFile.read(page) : ""));
        String label = "<sub>" + id + "</sub>";
        String words = items.stream()
                .filter(item -> item.contains(label))
                .map(item -> item.substring(0, item.lastIndexOf(label)) + label) // other rules may follow
                .findFirst()
                .orElseGet(() -> items.stream()
                        .filter(row -> row.startsWith("| " + id + " |"))
                        .collect(Collectors.joining()))
                .replace("| " + id + " |", "")
                .replaceAll("<sub>(.*?)</sub>", "[$1]")
                .replaceAll("\\[([^\\]]*)]\\([^)]*\\)", "$1")
                .replaceAll("^\\s*- |[*`|]", "");
        return (words + " " + Text.format("course.see", Hint.placeOf(id)))
                .replaceAll("\\s+", " ")
                .strip();
    }
}
