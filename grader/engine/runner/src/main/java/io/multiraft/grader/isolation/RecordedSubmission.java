// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.load.Implementations;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A submission in this process. Records everything that its objects do in a test: what they call and what they return.
 * The grader can then repeat the test in another process, without the submission.
 */
public final class RecordedSubmission extends SubmissionProxy {
    /** Messages are buffered until they add up to at least this many bytes. */
    private static final int BLOCK_BYTES = 1 << 16;

    private final Implementations submission;
    private final DataOutputStream record;
    private final MessageWriter out = new MessageWriter();
    private final Object[] factories = new Object[BoundaryTypes.FACTORIES.size()];
    private final Thread thread = Thread.currentThread();

    /** Records what {@code submission} does in a test on the calling thread. */
    public RecordedSubmission(Implementations submission, DataOutputStream record) {
        this.submission = submission;
        this.record = record;
    }

    @Override
    Endpoint beginIncarnation() {
        return RecordingEndpoint.create(this, factories);
    }

    @Override
    void load(Class<?> type) {
        try {
            factories[BoundaryTypes.FACTORIES.indexOf(type)] = submission.factory(type);
            out.writeByte(CallProtocol.RETURN);
            endMessage();
        } catch (ImplementationException e) {
            out.writeByte(CallProtocol.THROW);
            out.writeText(e.isMissingFactory() ? "" : e.getMessage()); // the judge knows these words
            endMessage();
            throw e;
        }
    }

    MessageWriter out() {
        return out;
    }

    void endMessage() {
        if (out.size() >= BLOCK_BYTES) {
            flush();
        }
    }

    /** Sends the messages that have not been sent yet. */
    public void flush() {
        try {
            if (out.size() > 0) {
                record.writeInt(out.size());
                record.write(out.buffer(), 0, out.size());
                record.flush();
                out.clear();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void requireSameThread() {
        if (Thread.currentThread() != thread) {
            throw new IllegalStateException("a node must not use threads");
        }
    }
}
