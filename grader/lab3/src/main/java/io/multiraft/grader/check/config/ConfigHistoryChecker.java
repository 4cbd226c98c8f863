// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records the operations of all clients of the config server and all versions of the configuration that clients or
 * oracles have seen. Checks that versions never change, that each of them is created by exactly one command, and that
 * the history is linearizable. Version numbers show the order of all changes, so the checker need not search for an
 * order, and finds many violations immediately.
 */
public final class ConfigHistoryChecker {

    private final List<Operation> changes = new ArrayList<>();
    private final TreeMap<Long, Config> versions = new TreeMap<>();
    private final Map<Long, Operation> operationByVersion = new TreeMap<>();

    /** Where each version was seen first. */
    private final Map<Long, String> firstPlaceByVersion = new HashMap<>();

    /** The highest version that a client has been told of. Every later operation must observe it. */
    private long latestKnownVersion;

    private long completedCount;

    /** Creates a checker for a new cluster with {@code nBuckets} buckets. */
    public ConfigHistoryChecker(int nBuckets) {
        versions.put(0L, Config.initial(nBuckets));
        firstPlaceByVersion.put(0L, "the initial configuration");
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

        /** Records that the operation returned {@code result}, and checks it. */
        public void recordReturn(ConfigResult result) {
            recordResult(this, result);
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

    /** The number of operations whose result is known. */
    public long completedCount() {
        return completedCount;
    }

    /** The highest version that a client has been told of. */
    public long latestKnownVersion() {
        return latestKnownVersion;
    }

    private void recordResult(Operation operation, ConfigResult result) {
        completedCount += result instanceof ConfigResult.GaveUp ? 0 : 1;
        if (result instanceof ConfigResult.Found found) {
            checkFound(operation, found.config());
        } else if (result instanceof ConfigResult.NoSuchVersion) {
            long version = operation.command.getQuery().getVersion();
            Violation.unless(
                    version > operation.latestKnownAtCall || (version < 0 && version != ConfigCommands.LATEST),
                    Property.LINEARIZABILITY,
                    () -> CommandRules.describe(operation.command) + " returned NO_SUCH_VERSION, but "
                            + describeKnown(operation.latestKnownAtCall) + " before the query was sent.");
        } else if (result instanceof ConfigResult.Changed changed) {
            checkChanged(operation, changed.version());
        } else if (result instanceof ConfigResult.Refused refused) {
            operation.mayHaveBeenExecuted = false;
            Violation.unless(
                    !refused.message().isBlank(),
                    Property.PROTOCOL,
                    () -> CommandRules.describe(operation.command) + " was refused without a reason.");
        }
    }

    private static String describeKnown(long version) {
        return version == 0 ? "version 0 existed" : "a client was told of version " + version;
    }

    private void checkFound(Operation operation, Config config) {
        long requested = operation.command.getQuery().getVersion();
        Violation.unless(
                requested == ConfigCommands.LATEST || requested == config.version(),
                Property.CONFIG_HISTORY,
                () -> CommandRules.describe(operation.command) + " returned version " + config.version() + ".");
        Violation.unless(
                requested != ConfigCommands.LATEST || config.version() >= operation.latestKnownAtCall,
                Property.LINEARIZABILITY,
                () -> "A query for the latest version returned version " + config.version() + ", but "
                        + describeKnown(operation.latestKnownAtCall) + " before the query was sent.");
        checkUnchanged("a reply to a client", config);
        latestKnownVersion = Math.max(latestKnownVersion, config.version());
    }

    /** Records that an oracle has found {@code config} on a server. */
    void recordServerConfig(String server, Config config) {
        checkUnchanged("the state of " + server, config);
    }

    private void checkUnchanged(String place, Config config) {
        Config known = versions.putIfAbsent(config.version(), config);
        String firstPlace = firstPlaceByVersion.computeIfAbsent(config.version(), version -> place);
        Violation.unless(
                known == null || known.equals(config),
                Property.CONFIG_HISTORY,
                () -> "Version " + config.version() + " is not the same everywhere. In " + firstPlace + ", "
                        + difference(known, config) + ". Later, in " + place + ", " + difference(config, known) + ".");
    }

    /** Describes the first part of {@code config} that differs from {@code other}, as a clause. */
    private static String difference(Config config, Config other) {
        if (config.buckets().size() != other.buckets().size()) {
            return "there are " + config.buckets().size() + " buckets";
        }
        for (int bucket = 0; bucket < config.buckets().size(); bucket++) {
            long owner = config.buckets().get(bucket);
            if (other.buckets().get(bucket) != owner) {
                return "bucket " + bucket + " belongs to "
                        + (owner == Config.UNASSIGNED ? "no group" : "group " + owner);
            }
        }
        return "the groups are " + config.groups();
    }

    private void checkChanged(Operation operation, long version) {
        Violation.unless(
                version > operation.latestKnownAtCall,
                version <= 0 ? Property.CONFIG_HISTORY : Property.LINEARIZABILITY,
                () -> "The reply to " + CommandRules.describe(operation.command) + " names the new version " + version
                        + ", but " + describeKnown(operation.latestKnownAtCall) + " before the command was sent.");
        Operation other = operationByVersion.putIfAbsent(version, operation);
        Violation.unless(
                other == null,
                Property.EXACTLY_ONCE,
                () -> "Two commands report that they created version " + version + ": "
                        + (other == null ? "" : CommandRules.describe(other.command)) + " and "
                        + CommandRules.describe(operation.command) + ".");
        operation.version = version;
        operation.hasReportedVersion = true;
        latestKnownVersion = Math.max(latestKnownVersion, version);
    }

    // ---- at the end of a run ----------------------------------------------------------------------------------------

    /**
     * Checks the whole history. Call this method only after all versions have been recorded. Each version must result
     * from the previous one by exactly one command, and each command may create at most one version.
     */
    public void checkHistory() {
        Violation.unless(
                versions.lastKey() >= latestKnownVersion,
                Property.CONFIG_HISTORY,
                () -> "A client was told of version " + latestKnownVersion
                        + ", but the latest version on the servers is " + versions.lastKey() + ".");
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
        Violation.unless(
                after != null,
                Property.CONFIG_HISTORY,
                () -> "Version " + version + " is missing: the latest version is " + versions.lastKey()
                        + ", but no query has returned version " + version + ".");
        Violation.unless(
                after.buckets().size() == before.buckets().size(),
                Property.CONFIG_HISTORY,
                () -> "Version " + version + " has " + after.buckets().size()
                        + " buckets, but the previous version has "
                        + before.buckets().size() + ".");
        if (operationByVersion.containsKey(version)) {
            checkTransition(operationByVersion.get(version));
            return;
        }
        Violation.unless(
                assignOperation(version, new HashSet<>()),
                Property.EXACTLY_ONCE,
                () -> "No command explains version " + version + ". The previous version is "
                        + describe(before) + ", and this one is " + describe(after)
                        + ". A command may have been executed twice.");
    }

    private void checkTransition(Operation operation) {
        checkTransition(versions.get(operation.version - 1), operation.command, versions.get(operation.version));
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
                    && isPossibleTransition(versions.get(version - 1), operation.command, versions.get(version))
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
                CommandRules.describe(refused.command) + " was refused, but it is valid in every version from "
                        + refused.latestKnownAtCall
                        + " on. It may have been executed already, or checked against an outdated version.");
    }

    /** Checks that {@code command} leads from {@code before} to {@code after}. Does not check the version number. */
    public static void checkTransition(Config before, ConfigCommand command, Config after) {
        String description = CommandRules.describe(command) + ", which created version " + after.version();
        Optional<String> whyInvalid = CommandRules.whyInvalid(before, command);
        Violation.unless(
                whyInvalid.isEmpty(),
                Property.PROTOCOL,
                () -> description + ": the command must be refused, because " + whyInvalid.orElseThrow()
                        + ". The previous version is " + describe(before) + ".");
        Map<Long, List<Address>> groups = CommandRules.groupsAfter(before, command);
        Violation.unless(
                after.groups().equals(groups),
                Property.LINEARIZABILITY,
                () -> description + ": the groups must be " + groups + ", but are " + after.groups() + ".");
        Optional<List<Long>> buckets = CommandRules.bucketsAfter(before, command);
        Violation.unless(
                buckets.isEmpty() || after.buckets().equals(buckets.get()),
                Property.CONFIG_MINIMAL_MOVES,
                () -> description
                        + (command.hasMove()
                                ? ": the named bucket must get the named owner, and no other bucket may change."
                                : ": no bucket may change its owner.")
                        + " The previous version is " + describe(before) + ", and this one is " + describe(after)
                        + ".");
        if (buckets.isEmpty()) {
            BalanceChecker.check(before.buckets(), after.groups().keySet(), after.buckets(), description);
        }
    }

    /** Whether {@code command} can lead from {@code before} to {@code after}. The balance of buckets is not checked. */
    private static boolean isPossibleTransition(Config before, ConfigCommand command, Config after) {
        return CommandRules.whyInvalid(before, command).isEmpty()
                && after.groups().equals(CommandRules.groupsAfter(before, command))
                && CommandRules.bucketsAfter(before, command)
                        .map(after.buckets()::equals)
                        .orElse(true);
    }

    /** A configuration as JSON, abbreviated for messages. */
    static String describe(Config config) {
        String json = ConfigJson.write(config);
        return json.length() <= 400 ? json : json.substring(0, 400) + "…";
    }
}
