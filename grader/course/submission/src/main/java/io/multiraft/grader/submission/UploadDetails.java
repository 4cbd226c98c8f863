// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.multiraft.grader.text.StoredText;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Objects;

/**
 * How a submission has arrived. This is stored with its result.
 *
 * @param file the files that were graded, by their names in the download
 * @param time when it was handed in, in ISO 8601; without an offset if the platform gives none; null if unknown
 * @param markedLate whether the platform has marked it as late
 * @param team the team or the students who have handed it in together; null for a single student
 * @param remarks what the grade table says about it
 * @param remarkTexts the remarks as texts; empty in the format that has only their words
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UploadDetails(
        String file,
        String time,
        boolean markedLate,
        String team,
        List<String> remarks,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<StoredText> remarkTexts) {

    /** Also accepts the format without {@code remarkTexts}. */
    public UploadDetails {
        remarkTexts = Objects.requireNonNullElse(remarkTexts, List.of());
    }

    /** The details of an upload with these remarks. */
    public static UploadDetails of(String file, String time, boolean markedLate, String team, List<Text> remarks) {
        return new UploadDetails(
                file,
                time,
                markedLate,
                team,
                remarks.stream().map(Text::toString).toList(),
                StoredText.all(remarks));
    }

    /** The remarks, which can be shown in any language. */
    public List<Text> translatableRemarks() {
        return StoredText.or(remarkTexts, remarks);
    }

    /** These details for code that was handed in before as {@code first}. Handing it in again does not make it late. */
    public UploadDetails repeating(UploadDetails first) {
        boolean wasEarlier = first.time != null
                ? time == null || first.time.compareTo(time) < 0
                : time == null && markedLate && !first.markedLate && !first.file.equals(file);
        return wasEarlier
                ? new UploadDetails(first.file, first.time, first.markedLate, team, remarks, remarkTexts)
                : this;
    }

    /** The same details with another time. */
    public UploadDetails at(String newTime) {
        return new UploadDetails(file, newTime, markedLate, team, remarks, remarkTexts);
    }
}
