// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Inspection;
import io.multiraft.grader.lab3.harness.MeasuredState;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Finds the command that has stored a wrong configuration, or none. A test notices this only in a later query. */
public final class ConfigAnalyzer implements CallAnalyzer<ConfigCommand> {
    private static final int MAX_CHANGES = 2_000;

    /** A command that is not a query. */
    private record Change(Call<ConfigCommand> call, MeasuredState before, MeasuredState after) {
        Optional<Long> createdVersion() {
            return Inspection.attempt(() -> Optional.of(ConfigReply.parseFrom(call.reply())))
                    .filter(reply -> reply.getError() == ErrorCode.OK)
                    .map(ConfigReply::getVersion);
        }

        int nBuckets() {
            return call.command().getNBuckets();
        }

        /**
         * Whether the command seems not to have stored its version. If it has stored it and the version is not found,
         * the code that reads it may be at fault.
         */
        boolean seemsUnsaved() {
            return before.sameAs(after)
                    || call.command().getJoin().getGroupsList().stream()
                            .flatMap(group -> group.getAddressesList().stream())
                            .anyMatch(address -> !isStored(address));
        }

        private boolean isStored(String text) {
            try (Cursor records = after.scan(ByteString.EMPTY, ByteString.EMPTY)) {
                return Streams.stream(records)
                        .anyMatch(record -> record.value().toStringUtf8().contains(text));
            }
        }

        Cause mistake(String key, long number) {
            return new Cause(call.number(), Optional.of(Text.of(key, CommandRules.describe(call.command()), number)));
        }
    }

    private final IntFunction<Application<ConfigCommand>> newApplication;
    private final boolean isPersistenceRequired;
    private final IdentityHashMap<Application<ConfigCommand>, MeasuredState> states = new IdentityHashMap<>();

    /** The latest first. */
    private final Deque<Change> changes = new ArrayDeque<>();

    private Call<ConfigCommand> lastCall;

    /** {@code newApplication} creates the code under test for a number of buckets. */
    public ConfigAnalyzer(IntFunction<Application<ConfigCommand>> newApplication, boolean isPersistenceRequired) {
        this.newApplication = newApplication;
        this.isPersistenceRequired = isPersistenceRequired;
    }

    @Override
    public void onStateReplaced(Application<ConfigCommand> target, StateReader state) {
        if (state instanceof MeasuredState measured) {
            states.put(target, measured.snapshot());
        }
    }

    @Override
    public void onCall(Call<ConfigCommand> call) {
        lastCall = call;
        MeasuredState before = states.get(call.target());
        onStateReplaced(call.target(), call.state());
        if (before != null && !call.command().hasQuery()) {
            changes.addFirst(new Change(call, before, states.get(call.target())));
            if (changes.size() > MAX_CHANGES) {
                changes.removeLast();
            }
        }
    }

    @Override
    public Optional<Cause> explain(Finding finding) {
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        Change last = changes.getFirst();
        if (finding.facts().has(ConfigTrait.ABOUT_LAST_CHANGE)) {
            return Optional.of(new Cause(last.call.number(), Optional.empty()));
        }
        if (finding.facts().has(ConfigTrait.AFTER_LOADING) && last.before.sameAs(last.after)) {
            return Optional.of(last.mistake("config.count-not-stored", last.nBuckets()));
        }
        return isPersistenceRequired
                        && finding.rules().contains("3C.1")
                        && lastCall.command().hasQuery()
                ? lossOf(lastCall.command().getQuery().getVersion())
                : Optional.empty();
    }

    /** Follows the state of the last call back to the creation of a version, also through restarts and snapshots. */
    private Optional<Cause> lossOf(long queried) {
        MeasuredState state = states.get(lastCall.target());
        List<Change> later = new ArrayList<>();
        for (Change change : changes) {
            if (!change.after.sameAs(state)) {
                continue; // of another server
            }
            Optional<Long> version =
                    change.createdVersion().filter(created -> created == queried || queried == ConfigCommands.LATEST);
            if (version.isPresent()) {
                return change.seemsUnsaved()
                                && queryCopy(change.after, change.nBuckets(), version.get())
                                        .filter(ConfigReply::hasConfig)
                                        .isEmpty()
                        ? Optional.of(change.mistake("config.version-not-stored", version.get()))
                        : damageTo(version.get(), change, later);
            }
            later.add(change);
            state = change.before;
        }
        return Optional.empty();
    }

    /** The change since which the stored {@code version} has differed from the one that was created. */
    private Optional<Cause> damageTo(long version, Change creation, List<Change> latestFirst) {
        int nBuckets = creation.nBuckets();
        return queryCopy(creation.after, nBuckets, version)
                .filter(ConfigReply::hasConfig)
                .flatMap(original -> Streams.findLast(latestFirst.stream()
                        .takeWhile(change -> !queryCopy(change.after, nBuckets, version)
                                .orElse(original)
                                .equals(original))))
                .map(change -> change.mistake("config.old-version-damaged", version));
    }

    private Optional<ConfigReply> queryCopy(MeasuredState stored, int nBuckets, long version) {
        return Inspection.attempt(() -> {
            MeasuredState state = stored.snapshot();
            Application<ConfigCommand> copy = newApplication.apply(nBuckets);
            copy.stateReplaced(state);
            return Optional.of(ConfigReply.parseFrom(copy.read(ConfigCommands.query(version), state)));
        });
    }
}
