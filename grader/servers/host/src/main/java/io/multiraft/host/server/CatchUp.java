// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

/**
 * Decides from repeated observations whether a server has caught up, that is, has applied the committed entries. Having
 * them in its log is not enough: as a leader, it would serve no client until it has applied them.
 *
 * <p>Under load, a server never reaches the latest commit index. So it is observed in rounds, and has caught up if it
 * reaches the index at which a round has begun before that round ends.
 */
public final class CatchUp {
    private static final long ROUND_MICROS = 500_000;

    private long targetIndex = Long.MAX_VALUE;
    private long roundEndMicros = Long.MIN_VALUE;

    /** Records an observation, and returns whether it shows that the server has caught up. */
    public boolean observe(long appliedIndex, long commitIndex, long nowMicros) {
        boolean hasCaughtUp = appliedIndex >= Math.min(targetIndex, commitIndex);
        if (hasCaughtUp || nowMicros >= roundEndMicros) {
            targetIndex = commitIndex;
            roundEndMicros = nowMicros + ROUND_MICROS;
        }
        return hasCaughtUp;
    }
}
