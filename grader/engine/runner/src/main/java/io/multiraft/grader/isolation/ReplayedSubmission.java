// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.sim.OrderSeed;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Replays what a submission did in a test, as another process has recorded it. No class of the submission is loaded in
 * this process.
 */
public final class ReplayedSubmission extends SubmissionProxy {
    /** So much input is kept, to repeat the servers with it. Runs that have more together are replayed one by one. */
    private static final long MAX_INPUT_BYTES = 250_000_000;

    /**
     * Above {@link #MAX_INPUT_BYTES}, the replay continues up to this size without keeping the input. A test that fails
     * for another reason then reports the same failure as without isolation. The simulation stops an endless exchange
     * of messages earlier, so only repeated reads from the storage should reach this limit.
     */
    private static final long MAX_REPLAYED_BYTES = 8L << 30;

    /** The input is stored in blocks of about this size, because most messages have only a few bytes. */
    private static final int BLOCK_BYTES = 1 << 12;

    private final MessageReader record;
    private final List<ReplayedIncarnation> incarnations = new ArrayList<>();
    private long inputBytes;
    private Text problem;

    /**
     * Replays a submission in one test.
     *
     * @param record returns the next block of the {@link RecordedSubmission}; an empty one at the end
     */
    public ReplayedSubmission(Supplier<byte[]> record) {
        this.record = new MessageReader(record);
    }

    @Override
    Endpoint beginIncarnation() {
        ReplayedIncarnation incarnation = new ReplayedIncarnation();
        incarnations.add(incarnation);
        return incarnation;
    }

    @Override
    void load(Class<?> type) {
        try {
            if (!record.hasNext()) {
                throw new RecordEndedException();
            } else if (record.readNumber(CallProtocol.THROW) == CallProtocol.THROW) {
                String message = record.readText();
                throw message.isEmpty()
                        ? ImplementationException.missing(type)
                        : new ImplementationException(ImplementationException.Kind.CODE, message);
            }
        } catch (InvalidRecordException e) {
            problem = e.problem();
            throw e;
        }
    }

    /** Why the record is not a valid recording of this test; empty if no problem was found. */
    public Optional<Text> problem() {
        return Optional.ofNullable(problem);
    }

    /** Whether the servers have read more than {@link #MAX_INPUT_BYTES}, so that they cannot be repeated. */
    public boolean isOverInputLimit() {
        return inputBytes > MAX_INPUT_BYTES;
    }

    /** All incarnations of servers so far, so that they can be repeated one by one. */
    public List<IncarnationRecord> incarnations() {
        return incarnations.stream().map(ReplayedIncarnation::toRecord).toList();
    }

    private final class ReplayedIncarnation extends ReplayingEndpoint {
        /** Grows without copying, because a copy of the largest permitted input would not fit into the memory. */
        private ByteString input = ByteString.EMPTY;

        /** The latest messages, which are not in {@link #input} yet. */
        private final MessageWriter block = new MessageWriter();

        private final OutputDigest digest = new OutputDigest();

        /** Null before the first message. */
        private Long sentOrderSeed;

        ReplayedIncarnation() {
            super(record, new Object[0]);
        }

        @Override
        Object call(int target, int method, Object[] arguments) throws Throwable {
            Endpoint previous = enter(this);
            try {
                return super.call(target, method, arguments);
            } catch (InvalidRecordException e) {
                if (problem == null) { // later problems are consequences of the first one
                    problem = e.problem();
                }
                throw e;
            } finally {
                leave(previous);
            }
        }

        @Override
        void onOrderSeed(long seed) {
            throw new InvalidRecordException(Text.of("run.invalid-data"));
        }

        @Override
        void onSent(byte[] buffer, int length) {
            long seed = OrderSeed.current().get();
            if (!isOverInputLimit() && !Objects.equals(sentOrderSeed, seed)) {
                sentOrderSeed = seed;
                block.writeNumber(CallProtocol.ORDER);
                block.writeNumber(seed);
            }
            inputBytes += length;
            if (inputBytes > MAX_REPLAYED_BYTES) {
                throw new InvalidRecordException(Text.of("run.read-too-much"));
            } else if (isOverInputLimit()) {
                input = ByteString.EMPTY; // it cannot be repeated any more
                return;
            }
            if (block.size() + length > BLOCK_BYTES) {
                endBlock();
            }
            if (length > BLOCK_BYTES) {
                input = input.concat(ByteString.copyFrom(buffer, 0, length));
            } else {
                block.append(buffer, 0, length);
            }
        }

        private void endBlock() {
            input = input.concat(ByteString.copyFrom(block.buffer(), 0, block.size()));
            block.clear();
        }

        @Override
        void onReceived(byte[] buffer, int offset, int length) {
            digest.add(buffer, offset, length);
        }

        IncarnationRecord toRecord() {
            endBlock();
            return new IncarnationRecord(input, digest.finish());
        }
    }
}
