// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import com.google.common.collect.Iterables;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.ScheduleText;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.rpc.Chunk;
import io.multiraft.shard.rpc.KeyValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Counts how often groups send the same data. A record that is both pushed and pulled counts as two records. */
public final class ChunkTraffic implements Observer {
    private static final int MAX_LISTED_CHUNKS = 3;

    private final Predicate<Message> isBetweenGroups;
    private final Set<List<Object>> distinctRecords = new HashSet<>();
    private final List<Text> surplusChunks = new ArrayList<>();
    private long sentRecords;

    /** Creates an observer that has seen no chunk. */
    public ChunkTraffic(Predicate<Message> isBetweenGroups) {
        this.isBetweenGroups = isBetweenGroups;
    }

    @Override
    public void onSend(Message message) {
        HandoverMessages.chunkIn(message)
                .filter(chunk -> isBetweenGroups.test(message))
                .ifPresent(chunk -> {
                    long repeatedBefore = sentRecords - distinctRecords();
                    Iterables.concat(chunk.getRecordsList(), chunk.getSessionsList())
                            .forEach(record -> count(message, chunk, record));
                    if (sentRecords - distinctRecords() > repeatedBefore && surplusChunks.size() < MAX_LISTED_CHUNKS) {
                        String seconds = ScheduleText.seconds(message.sentMicros());
                        surplusChunks.add(Text.of("shard.surplus-chunk", FieldText.ofData(chunk.getCursor()), seconds));
                    }
                });
    }

    private void count(Message message, Chunk chunk, KeyValue record) {
        sentRecords++;
        distinctRecords.add(List.of(message.methodName(), HandoverMessages.handoverOf(chunk), record.getKey()));
    }

    /** The number of records and sessions in all chunks. */
    public long sentRecords() {
        return sentRecords;
    }

    /** The first few chunks with a record or a session that an earlier chunk has had. */
    public Text firstSurplusChunks() {
        return Text.list(surplusChunks);
    }

    /** The number of different records and sessions in all chunks. */
    public long distinctRecords() {
        return distinctRecords.size();
    }
}
