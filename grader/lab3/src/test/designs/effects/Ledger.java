// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab3;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.*;
import io.multiraft.config.rpc.*;
import io.multiraft.service.*;
import io.multiraft.storage.Keys;
import java.util.Optional;

final class Ledger implements Application<ConfigCommand> {
    private static final ByteString HEAD = Keys.ofText("head");
    private static final ByteString WIDTH = Keys.ofText("width");

    private final int nBuckets;
    private Config head;

    Ledger(int nBuckets) {
        this.nBuckets = nBuckets;
        head = Config.initial(nBuckets);
    }

    @Override
    public ConfigCommand decode(ByteString bytes) {
        try {
            return ConfigCommand.parseFrom(bytes);
        } catch (InvalidProtocolBufferException _) {
            return ConfigCommand.getDefaultInstance();
        }
    }

    @Override
    public ExecutionResult execute(ConfigCommand command, State state) {
        if (command.hasQuery()) {
            return ExecutionResult.notRecorded(read(command, state));
        }
        if (command.getNBuckets() != 0 && state.get(WIDTH).isEmpty()) {
            state.put(WIDTH, Keys.ofLong(command.getNBuckets()));
        }
        checkWidth(state);
        Planner.Verdict verdict = command.getNBuckets() == nBuckets
                ? Planner.plan(head, command)
                : new Planner.Reject("the cluster has " + nBuckets + " buckets, not " + command.getNBuckets());
        return switch (verdict) {
            case Planner.Reject(String why) ->
                ExecutionResult.recorded(ConfigReplies.refused(why).toByteString());
            case Planner.Accept(Config next) -> {
                state.put(key(next.version()), ConfigEncoding.encode(next).toByteString());
                state.put(HEAD, Keys.ofLong(next.version()));
                head = next;
                yield ExecutionResult.recorded(
                        ConfigReplies.changed(next.version()).toByteString());
            }
        };
    }

    @Override
    public ByteString read(ConfigCommand command, StateReader state) {
        long version = command.getQuery().getVersion();
        Optional<Config> found = version == ConfigCommands.LATEST ? Optional.of(head) : load(state, version);
        return found.map(ConfigReplies::found)
                .orElseGet(ConfigReplies::noSuchVersion)
                .toByteString();
    }

    @Override
    public void stateReplaced(StateReader state) {
        checkWidth(state);
        head = load(state, state.get(HEAD).map(bytes -> Keys.toLong(bytes, 0)).orElse(0L))
                .orElseThrow();
    }

    private void checkWidth(StateReader state) {
        long stored = state.get(WIDTH).map(bytes -> Keys.toLong(bytes, 0)).orElse((long) nBuckets);
        if (stored != nBuckets) throw new WrongNumberOfBucketsException(stored, nBuckets);
    }

    private Optional<Config> load(StateReader state, long version) {
        if (version == 0) return Optional.of(Config.initial(nBuckets));
        return state.get(key(version)).map(bytes -> {
            try {
                return ConfigEncoding.decode(ConfigRecord.parseFrom(bytes));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static ByteString key(long version) {
        return Keys.ofText("v/").concat(Keys.ofLong(version));
    }
}
