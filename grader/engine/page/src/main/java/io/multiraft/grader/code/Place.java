// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import java.util.List;

/**
 * A line of the student's code that has run in the event which a finding is about. That does not make the line wrong.
 *
 * @param event the number of that event in the trace
 * @param sentence what the line has done, with its file and number, in the reader's language
 * @param method such as {@code RaftNode.requestVote}
 * @param path of its file, relative to the source folder
 * @param statement the text of the statement to which the line belongs
 * @param callers the lines that have led to it, the innermost first. Their sentences have only their files and numbers
 */
public record Place(
        long event,
        String sentence,
        String method,
        String path,
        int line,
        List<String> statement,
        List<Place> callers) {
    /** This place with these callers. */
    public Place calledFrom(List<Place> lines) {
        return new Place(event, sentence, method, path, line, statement, lines);
    }
}
