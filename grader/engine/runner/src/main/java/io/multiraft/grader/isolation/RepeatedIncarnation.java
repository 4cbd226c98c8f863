// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import com.google.protobuf.ByteString;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.OrderSeed;
import io.multiraft.warmup.WarmUp;

/**
 * Repeats a single incarnation of a server. The server gets everything that it got in the test, but knows neither the
 * test nor the other servers.
 */
public final class RepeatedIncarnation extends ReplayingEndpoint {
    private static final int DIGEST_BYTES = 32;

    private final OutputDigest digest = new OutputDigest();

    private RepeatedIncarnation(Object[] factories, byte[] input) {
        super(new MessageReader(input), factories);
    }

    /**
     * The factories of {@code submission} in the order that {@link #repeat} needs; null for those that do not exist.
     */
    public static Object[] factories(Implementations submission) {
        // loaded only if a test starts it, because a submission need not contain it
        WarmUp warmUp = (context, services) -> submission.warmUp().start(context, services);
        return BoundaryTypes.FACTORIES.stream()
                .map(type ->
                        type == WarmUp.class ? warmUp : submission.contains(type) ? submission.factory(type) : null)
                .toArray();
    }

    /** Repeats an incarnation and returns the digest of everything that the server has passed to the grader. */
    public static ByteString repeat(Object[] factories, byte[] input) {
        RepeatedIncarnation incarnation = new RepeatedIncarnation(factories, input);
        try {
            incarnation.executeAllCalls();
        } catch (RecordEndedException e) {
            // the incarnation has ended
        } catch (Throwable e) {
            return ByteString.copyFrom(new byte[DIGEST_BYTES]); // no server has this digest
        }
        return incarnation.digest.finish();
    }

    @Override
    void onSent(byte[] buffer, int length) {
        digest.add(buffer, 0, length);
    }

    @Override
    void onOrderSeed(long seed) {
        OrderSeed.current().set(seed);
    }

    @Override
    void onReceived(byte[] buffer, int offset, int length) {
        // the digest covers only what the server sends
    }
}
