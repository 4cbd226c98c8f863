// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt;

import io.multiraft.grader.course.Hint;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.files.TextFile;
import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * A rule of a handout, and the reason for it. All texts are in the reader's language.
 *
 * @param id for example {@code 1A.9}
 */
public record Rule(String id) {
    /** The rules about what is checked or reported, and not about how servers and clients come to agree. */
    private static final Set<String> BOOKKEEPING = Set.of(
            "1A.role-listener",
            "2A.4",
            "2A.9",
            "2A.10",
            "2A.11",
            "2A.operations",
            "3A.5",
            "3B.4",
            "3B.6",
            "3B.10",
            "3B.11",
            "4B.status",
            "4E.4");

    /** Whether a bug against this rule teaches little about the protocol. */
    public boolean isBookkeeping() {
        return BOOKKEEPING.contains(id);
    }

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

    /** What the handout in {@code repository} says. */
    public Quotation quotation(Path repository) {
        Path page = repository.resolve(
                Text.page(LabStep.named(id.substring(0, 2)).page()).shown());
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
