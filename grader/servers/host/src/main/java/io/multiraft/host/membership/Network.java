// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Greeting;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The network and the clock, as a {@link Member} needs them. All callbacks run on the node's event loop. */
interface Network {

    /** The result of a greeting. */
    sealed interface Answer {}

    /** The other server has replied. */
    record Replied(Greeting greeting) implements Answer {}

    /** There was no reply. */
    enum NoReply implements Answer {
        /** The other machine has refused the connection: nothing listens at the address. */
        NOT_LISTENING,
        /** A server may be running at the address. */
        UNREACHABLE
    }

    /** Sends {@code greeting} to the address that it names, and calls {@code onAnswer} once, in a later event. */
    void greet(Greeting greeting, Consumer<Answer> onAnswer);

    /** Runs {@code task} after {@code delay}, unless the server has stopped by then. */
    void schedule(Duration delay, Runnable task);

    /** The time since an arbitrary fixed moment. */
    Duration now();

    /** Greets all {@code addresses} at once, and passes their answers to {@code onAnswers}. */
    default void greetAll(
            Collection<String> addresses,
            Function<String, Greeting> greetings,
            Consumer<Map<String, Answer>> onAnswers) {
        Map<String, Answer> answers = new HashMap<>();
        int expected = addresses.size();
        if (expected == 0) {
            onAnswers.accept(answers);
        }
        for (String address : addresses) {
            greet(greetings.apply(address), answer -> {
                answers.put(address, answer);
                if (answers.size() == expected) {
                    onAnswers.accept(answers);
                }
            });
        }
    }
}
