// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A test has seen something that costs no points: only a later lab forbids it, or the handout only advises against it.
 * A warning travels with the counters of the test's coverage.
 */
public enum Warning {
    /** A leader sends or commits entries only with its heartbeats. */
    SLOW_COMMITS("slowCommits", "2A.6", "course.remark-slow-commits"),

    /** The store of lab 2 keeps its cache when the state is replaced. */
    STALE_CACHE("staleCache", "", "course.remark-stale-cache"),

    /** The client of lab 2 stays with servers that keep giving the same reply. */
    CLIENT_HELD_BY_SERVERS("clientHeldByServers", "", "course.remark-client-held-by-servers"),

    /** The same for the client of lab 4. */
    ROUTING_HELD_BY_SERVERS("routingHeldByServers", "", "course.remark-routing-held-by-servers"),

    /** The client of lab 4 stays with a former owner that keeps giving the same reply. */
    ROUTING_HELD_BY_GROUP("routingHeldByGroup", "", "course.remark-routing-held-by-group"),

    /** The client of lab 2 ends an attempt before its timeout. */
    CLIENT_RETRIES_EARLY("clientRetriesEarly", "", "course.remark-client-retries-early"),

    /** The same for the client of lab 4. */
    ROUTING_RETRIES_EARLY("routingRetriesEarly", "", "course.remark-routing-retries-early"),

    /** A transfer of lab 4 keeps using the servers that the other group has replaced. */
    TRANSFER_KEEPS_OLD_ADDRESSES("transferKeepsOldAddresses", "", "course.remark-transfer-keeps-old-addresses");

    private final String counter;
    private final String laterRule;
    private final String messageKey;

    Warning(String counter, String laterRule, String messageKey) {
        this.counter = counter;
        this.laterRule = laterRule;
        this.messageKey = messageKey;
    }

    /** The warnings in the coverage of a test. */
    public static List<Warning> in(Map<String, Long> coverage) {
        return Stream.of(values())
                .filter(warning -> coverage.containsKey(warning.counter))
                .toList();
    }

    /** The counter with which a test reports this warning. */
    public String counter() {
        return counter;
    }

    /** The rule that the code will break in a later lab; empty if there is none. */
    public String laterRule() {
        return laterRule;
    }

    /** What the report says. */
    public Text text() {
        return Text.of(messageKey);
    }
}
