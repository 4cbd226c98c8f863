// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A rule of a handout, and the reason for it. All texts are in the reader's language.
 *
 * @param id for example {@code 1A.9}
 */
public record Rule(String id) {
    /** The step whose handout has the rule. */
    public LabStep step() {
        return LabStep.named(id.substring(0, id.indexOf('.')));
    }

    /** Each lab has its questions and reasons in a file such as {@code lab1.properties}. */
    private String key(String part) {
        return step().lab() + ".rule." + id + "." + part;
    }

    /** Whether a bug against this rule teaches little about the protocol. */
    public boolean isBookkeeping() {
        return LabDescription.named(step().lab()).bookkeepingRules().contains(id);
    }

    /** Whether the catalogue has a question and a reason. Without them, no hunt is about this rule. */
    public boolean isExplained() {
        return Catalogue.find(key("answer")).isPresent();
    }

    /** A question to which the {@link #reason} is the answer. */
    public String question() {
        return Text.format(key("question"));
    }

    /** Why the rule exists. */
    public String reason() {
        return Text.format(key("answer"));
    }

    /** What the handout in {@code repository} says. */
    public Quotation quotation(Path repository) {
        Path page = repository.resolve(Text.page(step().page()).shown());
        return Quotation.of(id, Files.exists(page) ? TextFile.read(page) : "");
    }

    /** The sentences and the limits of the {@link #quotation}, which precede its table. */
    public String wording(Path repository) {
        Quotation quotation = quotation(repository);
        String text = quotation.text().isEmpty() ? "[" + id + "]" : quotation.text();
        if (quotation.limits().isEmpty()) {
            return text;
        }
        return text + " " + Text.format("hunt.limit", String.join(" ", quotation.limits()));
    }

    /** A sentence that says where the handout has the rule. */
    public String place() {
        return Text.format("course.see", Hint.placeOf(id));
    }
}
