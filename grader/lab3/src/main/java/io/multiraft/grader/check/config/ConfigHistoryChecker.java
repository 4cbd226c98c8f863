// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import static io.multiraft.grader.check.Violation.require;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records the operations of all clients of the config server and all versions of the configuration that clients or
 * oracles have seen. Checks that versions never change, that each of them is created by exactly one command, and that
 * the history is linearizable. Version numbers show the order of all changes, so the checker need not search for an
 * order, and finds many violations immediately.
 */
public final class ConfigHistoryChecker {

    private final VersionRules rules;
    private final List<Operation> changes = new ArrayList<>();
    private final TreeMap<Long, Config> versions = new TreeMap<>();
    private final Map<Long, Operation> operationByVersion = new TreeMap<>();

    /** Where each version was seen first. */
    private final Map<Long, Text> firstPlaceByVersion = new HashMap<>();

    /** The highest version that a client has been told of. Every later operation must observe it. */
    private long latestKnownVersion;

    private long completedCount;

    /** Creates a checker for a new cluster with {@code nBuckets} buckets. */
    public ConfigHistoryChecker(int nBuckets, VersionRules rules) {
        this.rules = rules;
        versions.put(0L, Config.initial(nBuckets));
        firstPlaceByVersion.put(0L, Text.of("config.initial-configuration"));
    }

    /** An operation that a client has called. */
    public final class Operation {
        private final ConfigCommand command;
        private final long latestKnownAtCall;
        private boolean mayHaveBeenExecuted = true;
        private boolean hasReportedVersion;
        private long version = -1; // the version that the command created; -1 if it is unknown or there is none

        private Operation(ConfigCommand command) {
            this.command = command;
            this.latestKnownAtCall = latestKnownVersion;
        }

        private boolean hasUnknownResult() {
            return mayHaveBeenExecuted && !hasReportedVersion;
        }

        private Text describe() {
            return CommandRules.describe(command);
        }

        /** A clause that says which version was known when the operation was called. */
        private Text knowledge() {
            return latestKnownAtCall == 0
                    ? Text.of("config.version-0-existed")
                    : Text.of("config.client-was-told", latestKnownAtCall);
        }

        /** Records that the operation returned {@code result}, and checks it. */
        public void recordReturn(ConfigResult result) {
            completedCount += result instanceof ConfigResult.GaveUp ? 0 : 1;
            if (result instanceof ConfigResult.Found found) {
                checkFound(this, found.config());
            } else if (result instanceof ConfigResult.NoSuchVersion) {
                long requested = command.getQuery().getVersion();
                require(
                        requested > latestKnownAtCall || (requested < 0 && requested != ConfigCommands.LATEST),
                        Property.LINEARIZABILITY,
                        () -> rules.ofQuery(
                                requested, Text.of("config.known-version-not-found", describe(), knowledge())));
            } else if (result instanceof ConfigResult.Changed changed) {
                checkChanged(this, changed.version());
            } else if (result instanceof ConfigResult.Refused refused) {
                mayHaveBeenExecuted = false;
                require(
                        !refused.message().isBlank(),
                        Property.PROTOCOL,
                        () -> Text.of("config.refused-without-reason", describe()));
            }
        }
    }

    /** Records that a client called an operation. */
    public Operation recordCall(ConfigCommand command) {
        Operation operation = new Operation(command);
        if (!command.hasQuery()) {
            changes.add(operation);
        }
        return operation;
    }

    /** The rules that a wrong version breaks in this run. */
    public VersionRules rules() {
        return rules;
    }

    /** The number of operations whose result is known. */
    public long completedCount() {
        return completedCount;
    }

    /** The highest version that a client has been told of. */
    public long latestKnownVersion() {
        return latestKnownVersion;
    }

    private void checkFound(Operation operation, Config config) {
        long requested = operation.command.getQuery().getVersion();
        require(
                requested == ConfigCommands.LATEST || requested == config.version(),
                Property.CONFIG_HISTORY,
                () -> Text.of("config.other-version-returned", operation.describe(), config.version()));
        require(
                requested != ConfigCommands.LATEST || config.version() >= operation.latestKnownAtCall,
                Property.LINEARIZABILITY,
                () -> Text.of("config.stale-query", config.version(), operation.knowledge()));
        checkUnchanged(Text.of("config.reply-to-client"), requested, config);
        latestKnownVersion = Math.max(latestKnownVersion, config.version());
    }

    /** Records that a server has returned {@code config} to an oracle's query, during the event with the given number. */
    void recordServerConfig(String server, long event, long queried, Config config) {
        checkUnchanged(Text.of("config.state-of", server, event), queried, config);
    }

    private void checkUnchanged(Text place, long queried, Config config) {
        Config known = versions.putIfAbsent(config.version(), config);
        Text firstPlace = firstPlaceByVersion.computeIfAbsent(config.version(), version -> place);
        if (known != null && !known.equals(config)) {
            Text facts = Text.of(
                    "config.version-changed",
                    config.version(),
                    firstPlace,
                    difference(known, config),
                    place,
                    difference(config, known));
            boolean isOlder = queried != ConfigCommands.LATEST && rules == VersionRules.STORED;
            throw new Violation(
                    Property.CONFIG_HISTORY, isOlder ? rules.ofQuery(queried, facts) : rules.ofOutdatedStart(facts));
        }
    }

    /** Describes the first part of {@code config} that differs from {@code other}, as a clause. */
    private static Text difference(Config config, Config other) {
        if (config.buckets().size() != other.buckets().size()) {
            return Text.of("config.has-buckets", config.buckets().size());
        }
        for (int bucket = 0; bucket < config.buckets().size(); bucket++) {
            long owner = config.buckets().get(bucket);
            if (other.buckets().get(bucket) != owner) {
                return owner == Config.UNASSIGNED
                        ? Text.of("config.has-no-owner", bucket)
                        : Text.of("config.has-owner", bucket, owner);
            }
        }
        return Text.of("config.has-groups", config.groups());
    }

    private void checkChanged(Operation operation, long version) {
        require(
                version > operation.latestKnownAtCall,
                version <= 0 ? Property.CONFIG_HISTORY : Property.LINEARIZABILITY,
                () -> {
                    Text facts = Text.of(
                            "config.old-version-in-reply", operation.describe(), version, operation.knowledge());
                    return isMoveToOwner(operation.command, version) ? facts.breaking("3B.5") : rules.ofNumber(facts);
                });
        Operation other = operationByVersion.putIfAbsent(version, operation);
        require(
                other == null,
                Property.EXACTLY_ONCE,
                () -> rules.ofNumber(
                        Text.of("config.version-created-twice", version, other.describe(), operation.describe())));
        operation.version = version;
        operation.hasReportedVersion = true;
        latestKnownVersion = Math.max(latestKnownVersion, version);
    }

    private boolean isMoveToOwner(ConfigCommand command, long version) {
        Config config = versions.get(version);
        return command.hasMove() && config != null && TransitionChecker.isPossible(config, command, config);
    }

    // ---- at the end of a run ----------------------------------------------------------------------------------------

    /**
     * Checks the whole history. Call this method only after all versions have been recorded. Each version must result
     * from the previous one by exactly one command, and each command may create at most one version.
     */
    public void checkHistory() {
        require(
                versions.lastKey() >= latestKnownVersion,
                Property.CONFIG_HISTORY,
                () -> rules.ofNumber(
                        Text.of("config.reported-version-missing", latestKnownVersion, versions.lastKey())));
        for (long version = 1; version <= versions.lastKey(); version++) {
            checkVersion(version);
        }
        operationByVersion.values().stream().filter(Operation::hasUnknownResult).forEach(this::checkTransition);
        changes.stream().filter(operation -> !operation.mayHaveBeenExecuted).forEach(this::checkRefusal);
    }

    /** Checks that {@code version} exists and that a command has created it. */
    private void checkVersion(long version) {
        Config before = versions.get(version - 1);
        Config after = versions.get(version);
        require(
                after != null,
                Property.CONFIG_HISTORY,
                () -> Text.of("config.version-missing", version, versions.lastKey()));
        require(
                after.buckets().size() == before.buckets().size(),
                Property.CONFIG_HISTORY,
                () -> Text.of(
                        "config.bucket-count-changed",
                        version,
                        after.buckets().size(),
                        before.buckets().size()));
        if (operationByVersion.containsKey(version)) {
            checkTransition(operationByVersion.get(version));
            return;
        }
        require(
                assignOperation(version, new HashSet<>()),
                Property.EXACTLY_ONCE,
                () -> Text.of("config.unexplained-version", version, describe(before), describe(after)));
    }

    private void checkTransition(Operation operation) {
        TransitionChecker.check(
                List.copyOf(versions.headMap(operation.version).values()),
                operation.command,
                versions.get(operation.version));
    }

    /**
     * Assigns to {@code version} a command that has no known result and can have created it. If that command is already
     * assigned to another version, that version needs a different command (an augmenting path in bipartite matching).
     * Returns false if there is no such assignment.
     *
     * @param tried the commands that need not be tried again
     */
    private boolean assignOperation(long version, Set<Operation> tried) {
        for (Operation operation : changes) {
            if (operation.hasUnknownResult()
                    && operation.latestKnownAtCall < version
                    && TransitionChecker.isPossible(versions.get(version - 1), operation.command, versions.get(version))
                    && tried.add(operation)
                    && (operation.version < 0 || assignOperation(operation.version, tried))) {
                operation.version = version;
                operationByVersion.put(version, operation);
                return true;
            }
        }
        return false;
    }

    /**
     * Checks that a refused command was invalid in at least one version: the latest version that clients knew when
     * the command was sent, or a later one.
     */
    private void checkRefusal(Operation refused) {
        for (long version = refused.latestKnownAtCall; version <= versions.lastKey(); version++) {
            if (CommandRules.whyInvalid(versions.get(version), refused.command).isPresent()) {
                return;
            }
        }
        throw new Violation(
                Property.LINEARIZABILITY,
                Text.of("config.valid-command-refused", refused.describe(), refused.latestKnownAtCall));
    }

    /** A configuration as JSON, abbreviated for messages. */
    static String describe(Config config) {
        String json = ConfigJson.write(config);
        return json.length() <= 400 ? json : json.substring(0, 400) + "…";
    }
}
