// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.harness;

import com.google.protobuf.ByteString;
import io.multiraft.grader.check.Efficiency;
import io.multiraft.grader.check.Limit;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.harness.MemoryState;
import io.multiraft.grader.lab2.harness.MeteredStorage;
import io.multiraft.grader.text.Text;
import io.multiraft.storage.MemoryStorage;

/**
 * The state of an application that runs without a replicated service. It counts the bytes that the application reads
 * and writes.
 */
public final class MeasuredState extends MemoryState {
    private static final Limit RECORD_SIZE = new Limit("3C.3", 700, Limit.Unit.KIB);

    private final MemoryStorage storage;
    private final MeteredStorage meter;

    public MeasuredState() {
        this(new MemoryStorage(MemoryStorage.Image.EMPTY));
    }

    private MeasuredState(MemoryStorage storage) {
        this(storage, new MeteredStorage(storage));
    }

    private MeasuredState(MemoryStorage storage, MeteredStorage meter) {
        super(meter);
        this.storage = storage;
        this.meter = meter;
    }

    /** Returns a copy of this state, as another server would receive it in a snapshot. */
    public MeasuredState snapshot() {
        return new MeasuredState(new MemoryStorage(storage.image()));
    }

    /** Whether one state is a copy of the other, and neither has been written since. */
    public boolean sameAs(MeasuredState other) {
        return storage.image().sameAs(other.storage.image());
    }

    public long bytesRead() {
        return meter.bytesRead();
    }

    public long bytesWritten() {
        return meter.bytesWritten();
    }

    @Override
    public void put(ByteString key, ByteString value) {
        int size = key.size() + value.size();
        Efficiency.require(
                RECORD_SIZE.admits("lab3.cost.record", size),
                Property.SIZE_BUDGET,
                () -> Text.of("config.record-too-large", size, RECORD_SIZE.value()));
        super.put(key, value);
    }
}
