// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.common.collect.Streams;
import io.multiraft.grader.lab2.spec.ServiceSpecification.Execution;
import io.multiraft.grader.lab2.spec.ServiceSpecification.LoggedCommand;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Says which rules a member has broken if one of its results, values or sessions is wrong. A failed run is shrunk before it
 * is reported, so whatever is still unusual in it, such as a restart or a large client id, has a part in the failure. The rule
 * for that comes first, and the rule for the usual case second.
 */
final class ResultRules {
    /** The rules of commands that are not executed. */
    private static final Set<String> OF_DUPLICATES = Set.of("2B.1", "2B.3");

    /** The rules of commands that change sessions otherwise than a new command of a client does. */
    private static final Set<String> OF_SCOPES = Set.of("2B.9", "2B.10", "2B.11");

    /** No request waits this long, so only the age of a session can matter then. */
    private static final long LONG_WAIT_MICROS = 60_000_000;

    private final GroupMember member;
    private final ObservedStore store;
    private final boolean hasDuplicates;
    private final boolean hasEarlyDuplicate;
    private final long nowMicros;

    /** The commands that the member has applied, and the rule that describes what each does. */
    private final List<LoggedCommand> commands = new ArrayList<>();

    private final List<String> rules = new ArrayList<>();

    /**
     * Looks at what {@code member} has applied so far.
     *
     * @param hasDuplicates whether the service must keep sessions
     * @param hasEarlyDuplicate whether a command has arrived while the same one was pending
     */
    ResultRules(
            GroupMember member, ObservedStore store, boolean hasDuplicates, boolean hasEarlyDuplicate, long nowMicros) {
        this.member = member;
        this.store = store;
        this.hasDuplicates = hasDuplicates;
        this.hasEarlyDuplicate = hasEarlyDuplicate;
        this.nowMicros = nowMicros;
        for (long index = 1; index <= member.appliedIndex(); index++) {
            commands.addAll(member.group().entry(index).commands());
            member.group().executions(index).stream().map(Execution::rule).forEach(rules::add);
        }
    }

    /** The rules for a result that the {@code usual} ones demand, provided that the right commands have been executed. */
    String[] ofResult(String... usual) {
        if (isRestored()) {
            return ofRestoration();
        }
        List<KvCommand> expected = IntStream.range(0, commands.size())
                .filter(position -> !OF_DUPLICATES.contains(rules.get(position)))
                .mapToObj(position -> commands.get(position).command())
                .filter(command -> command.getOperation() != Operation.GET)
                .toList();
        if (store.writes().equals(expected)) {
            return usual;
        } else if (hasDuplicates) {
            return ofDuplicate();
        }
        return withRuleOfSize(store.writes().size() < expected.size() ? "2A.7" : "2A.8");
    }

    /** The rules for a value in the state. */
    String[] ofValue() {
        return ofResult(withRuleOfSize("2A.operations"));
    }

    /** The rules for what only the sessions decide: whether a command is executed, and the outcome of a duplicate. */
    String[] ofDuplicate() {
        if (isRestored()) {
            return ofRestoration();
        }
        Optional<String> special = lastRuleOfScopes().or(this::ruleOfUnusualSession);
        if (special.isPresent()) {
            return new String[] {special.get(), "2B.1"};
        } else if (hasEarlyDuplicate && store.findsSessionsOnArrival()) {
            return new String[] {"2B.2", "2B.1"};
        }
        return new String[] {"2B.1"};
    }

    /** The rules for the number of sessions that a scan returns. */
    String[] ofSessionCount(boolean isTooHigh) {
        if (isRestored()) {
            return ofRestoration();
        }
        return lastRuleOfScopes()
                .or(() -> Optional.of("2B.7").filter(rule -> isTooHigh && hasInternalCommand()))
                .map(special -> new String[] {special, "2B.8"})
                .orElse(new String[] {"2B.8", "2B.1"});
    }

    private boolean isRestored() {
        return member.installedSnapshot().isPresent() || member.hasCrashed();
    }

    /**
     * The rules for a state that was restored wrongly. The receiver of a snapshot does not show whether taking or
     * installing it went wrong, so both rules apply to it.
     */
    private String[] ofRestoration() {
        return member.installedSnapshot().isPresent() ? new String[] {"2C.6", "2C.5"} : new String[] {"2C.1"};
    }

    private String[] withRuleOfSize(String usual) {
        return rules.contains("2A.10") ? new String[] {"2A.10", usual} : new String[] {usual};
    }

    private Optional<String> lastRuleOfScopes() {
        return Streams.findLast(rules.stream().filter(OF_SCOPES::contains));
    }

    private Optional<String> ruleOfUnusualSession() {
        if (hasInternalCommand()) {
            return Optional.of("2B.7");
        } else if (commands.stream().anyMatch(this::hasUnusualNumbers)) {
            return Optional.of("2B.6");
        } else if (nowMicros > LONG_WAIT_MICROS) {
            return Optional.of("2B.4");
        } else if (member.group().state(member.appliedIndex()).scopesWithSessions() > 1) {
            return Optional.of("2B.8");
        }
        return Optional.of("2B.3").filter(rules::contains);
    }

    private boolean hasInternalCommand() {
        return commands.stream().anyMatch(logged -> logged.sequence() == 0);
    }

    /** Whether the id is not a positive int, or the client has skipped sequence numbers. */
    private boolean hasUnusualNumbers(LoggedCommand logged) {
        return logged.clientId() <= 0 || logged.clientId() > Integer.MAX_VALUE || logged.sequence() > commands.size();
    }
}
