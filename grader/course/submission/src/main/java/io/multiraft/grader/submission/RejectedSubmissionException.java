// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import io.multiraft.grader.text.Text;
import java.util.List;

/** A submission cannot be graded. The message is one line for the student, without paths of this machine. */
public final class RejectedSubmissionException extends Exception {
    private static final int MAX_LENGTH = 1_000;

    /** Why a submission cannot be graded. */
    public enum Reason {
        /** It contains no source files. */
        EMPTY,
        /** It cannot be read, is too large, or does not show clearly which files to grade. */
        UNREADABLE,
        /** It contains source files, but not those of the lab. */
        MISSING_FILES
    }

    private final Reason reason;
    private final transient Text text;

    /** The rejection of a submission that is {@link Reason#UNREADABLE}. */
    RejectedSubmissionException(Text text) {
        this(Reason.UNREADABLE, text);
    }

    private RejectedSubmissionException(Reason reason, Text text) {
        // names of files can contain anything
        Text printable = text.withStrings(string -> string.replaceAll("\\p{C}", "?"));
        String words = printable.toString();
        this.text = words.length() <= MAX_LENGTH ? printable : Text.verbatim(words.substring(0, MAX_LENGTH));
        this.reason = reason;
    }

    /** The rejection of a submission without source files. */
    public static RejectedSubmissionException empty() {
        return new RejectedSubmissionException(Reason.EMPTY, Text.of("feedback.no-java-files"));
    }

    /** The rejection of a commit that has only the code that was handed out. */
    public static RejectedSubmissionException handedOut() {
        return new RejectedSubmissionException(Reason.EMPTY, Text.of("feedback.only-handed-out"));
    }

    /** The rejection of a submission without code of {@code lab}. */
    public static RejectedSubmissionException without(String lab) {
        return new RejectedSubmissionException(Reason.MISSING_FILES, Text.of("feedback.package-missing", lab));
    }

    static RejectedSubmissionException withoutAnswers(List<String> puzzles) {
        return new RejectedSubmissionException(
                Reason.MISSING_FILES, Text.of("feedback.answers-missing", Text.list(puzzles)));
    }

    /** Why the submission cannot be graded. */
    public Reason reason() {
        return reason;
    }

    /** What is wrong, in one line. */
    public Text text() {
        return text;
    }

    @Override
    public String getMessage() {
        return text.toString();
    }
}
