// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.NavigableMap;

/**
 * The source of the methods that have run in the events of a page.
 *
 * @param problem why the page shows no code; null if it does
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Listing(List<Method> methods, String problem) {
    /**
     * A method, a constructor or a lambda.
     *
     * @param name such as {@code RaftNode.start}, or {@code RaftNode} for a constructor. A lambda has the name of the
     *     method around it
     * @param path of its file, relative to the source folder
     * @param line where it is declared
     * @param source the text of each line, by number
     */
    public record Method(String name, boolean lambda, String path, int line, NavigableMap<Integer, String> source) {
        /** A line of its file in the form {@code RaftNode.java:12}, which terminals and IDEs can open. */
        public String place(int number) {
            return path.substring(path.lastIndexOf('/') + 1) + ":" + number;
        }
    }

    /** The listing of a page without code. */
    public static Listing missing(Text reason) {
        return new Listing(
                List.of(), Text.sentences(Text.of("code.not-shown"), reason).shown());
    }
}
