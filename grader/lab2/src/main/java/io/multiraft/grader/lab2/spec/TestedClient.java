// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import static io.multiraft.grader.check.Limit.Unit.MILLIS;
import static io.multiraft.grader.check.Limit.Unit.SECONDS;

import io.multiraft.grader.check.Demand;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.text.Text;

/** Which client a test checks. Both clients share their tests, but each has its own rules and limits. */
public enum TestedClient {
    OF_LAB_2("2B."),
    OF_LAB_4("4A.");

    /** The longest pause of a client of lab 2 between two attempts. */
    public static final Limit MAX_PAUSE = new Limit("2B.17", 1, SECONDS);

    private static final Limit START_DELAY = new Limit("2B.14", 20, MILLIS);
    private static final Limit HINT_DELAY = new Limit("2B.16", 20, MILLIS);
    private static final Limit RESULT_DELAY = new Limit("2B.19", 20, MILLIS);
    private static final Limit DEADLINE_TOLERANCE = new Limit("2B.19", 500, MILLIS);
    private static final Limit ROUTING_MAX_PAUSE = new Limit("4A.14", 1, SECONDS);
    private static final Limit ROUTING_START_DELAY = new Limit("4A.14", 600, MILLIS);
    private static final Limit ROUTING_HINT_DELAY = new Limit("4A.14", 20, MILLIS);
    private static final Limit ROUTING_RESULT_DELAY = new Limit("4A.17", 20, MILLIS);
    private static final Limit ROUTING_DEADLINE_TOLERANCE = new Limit("4A.15", 500, MILLIS);

    private final String rulePrefix;

    TestedClient(String rulePrefix) {
        this.rulePrefix = rulePrefix;
    }

    /** The same {@code facts}, without the rules of the other client. */
    public Text withOwnRules(Text facts) {
        return facts.breaking(facts.rules().stream()
                .filter(rule -> rule.startsWith(rulePrefix))
                .toArray(String[]::new));
    }

    /** The rule that says what the client does after each error. */
    Demand handlingOfErrors() {
        return Demand.by(this == OF_LAB_2 ? "2B.client" : "4A.shard-client");
    }

    /** How long the client may wait after an attempt has failed, if an earlier one has failed too. */
    Limit maxPause() {
        return this == OF_LAB_2 ? MAX_PAUSE : ROUTING_MAX_PAUSE;
    }

    /** How long the client may take, beyond one backoff, until it sends a new command for the first time. */
    Limit startDelay() {
        return this == OF_LAB_2 ? START_DELAY : ROUTING_START_DELAY;
    }

    /** How long the client may take to follow a leader hint. */
    Limit hintDelay() {
        return this == OF_LAB_2 ? HINT_DELAY : ROUTING_HINT_DELAY;
    }

    /** How long the client may take to report a result that it has received. */
    Limit resultDelay() {
        return this == OF_LAB_2 ? RESULT_DELAY : ROUTING_RESULT_DELAY;
    }

    /** By how much the client may miss its deadline. */
    public Limit deadlineTolerance() {
        return this == OF_LAB_2 ? DEADLINE_TOLERANCE : ROUTING_DEADLINE_TOLERANCE;
    }
}
