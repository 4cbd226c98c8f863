// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Says that some rules demand a result of the code under test. If the code throws an exception instead, the report names
 * these rules, and not the general rule against exceptions.
 *
 * <p>Use it only where a call is about these rules and nothing else, such as a command that must be refused. They must
 * not be rules of cost, because a crash is more than wasted work.
 */
public record Demand(List<String> rules) {
    /** Travels with the exception as a suppressed one, so that the exception keeps its type and its stack trace. */
    private static final class Unmet extends Exception {
        private final transient List<String> rules;

        Unmet(List<String> rules) {
            super(rules.toString(), null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
            this.rules = rules;
        }
    }

    public static Demand by(String... rules) {
        return new Demand(List.of(rules));
    }

    /** The rules of the innermost demand that {@code thrown} has left unmet; none if there was no demand. */
    public static List<String> rulesBrokenBy(Throwable thrown) {
        return Stream.of(thrown.getSuppressed())
                .filter(Unmet.class::isInstance)
                .map(unmet -> ((Unmet) unmet).rules)
                .findFirst()
                .orElse(List.of());
    }

    public void run(Runnable call) {
        get(() -> {
            call.run();
            return null;
        });
    }

    public <T> T get(Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            throw unmetBy(e);
        }
    }

    /** Records in {@code thrown} that it has taken the place of the result, and returns it. */
    public RuntimeException unmetBy(RuntimeException thrown) {
        thrown.addSuppressed(new Unmet(rules));
        return thrown;
    }
}
