// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.multiraft.grader.check.CallAnalyzer;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.check.Inspection;
import io.multiraft.kv.rpc.ErrorCode;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.service.Application;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import io.multiraft.storage.StoredRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the call that has made a later Get of the store return a wrong reply. If that reply agrees with the stored records, the
 * Get itself works, so the last write of its key has stored something wrong.
 */
public final class StoreAnalyzer implements CallAnalyzer<KvCommand> {
    private final Map<ByteString, Long> lastWrites = new HashMap<>();
    private Optional<Call<KvCommand>> lastGet = Optional.empty();

    @Override
    public void onCall(Call<KvCommand> call) {
        lastGet = Optional.of(call).filter(each -> each.command().getOperation() == Operation.GET);
        if (lastGet.isEmpty()) {
            lastWrites.put(call.command().getKey(), call.number());
        }
    }

    @Override
    public void onStateReplaced(Application<KvCommand> target, StateReader state) {
        lastWrites.clear();
    }

    @Override
    public Optional<Cause> explain(Finding finding) {
        return lastGet.filter(get -> finding.facts().has(ServiceTrait.ABOUT_STORE_REPLY) && agreesWithState(get))
                .map(get -> lastWrites.get(get.command().getKey()))
                .map(write -> new Cause(write, Optional.empty()));
    }

    private static boolean agreesWithState(Call<KvCommand> get) {
        try (Cursor records = get.state().scan(ByteString.EMPTY, ByteString.EMPTY)) {
            List<ByteString> stored = Streams.stream(records)
                    .filter(record -> record.key().endsWith(get.command().getKey()))
                    .map(StoredRecord::value)
                    .toList();
            return Inspection.attempt(() -> Optional.of(KvReply.parseFrom(get.reply())))
                    .filter(reply -> stored.isEmpty()
                            ? reply.getError() == ErrorCode.NO_SUCH_KEY
                            : reply.getError() == ErrorCode.OK && stored.contains(reply.getValue()))
                    .isPresent();
        }
    }
}
