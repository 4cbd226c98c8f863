// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.Locale;
import java.util.Optional;

/**
 * What the code has done wrong, according to a finding. A report names the line that has done it. The entry of the
 * finding in the {@link Catalogue} declares it in lower case, as in {@code <reply>}.
 */
public enum ActionKind {
    /** It has sent a wrong request, or too many. */
    REQUEST,
    /** It has sent a wrong reply, passed a wrong result to a callback, or returned one in a test without a simulation. */
    REPLY,
    /** In a simulation, it has returned a wrong value from the last call of the test, such as {@code propose}. */
    RETURN,
    /** It has stored wrong data, or too much. */
    WRITE,
    /** It has passed an entry or a snapshot to the state machine. */
    APPLY,
    /** It has passed a command to the application or to the store. */
    EXECUTE,
    /** It has passed a command to the layer below it. */
    PROPOSE,
    /** It has told Raft to compact its log. */
    COMPACT,
    /** It reports a wrong status. If the message ends with a number, this is the value that it reports. */
    STATUS,
    /** It has not done something. */
    MISSING,
    /** It declares its classes in such a way that none of it can run. */
    DECLARATION;

    /** The kind that the entry of {@code message} itself declares. */
    public static Optional<ActionKind> of(Text message) {
        return Catalogue.find(message.key())
                .flatMap(Catalogue.Entry::action)
                .map(word -> valueOf(word.toUpperCase(Locale.ROOT)));
    }
}
