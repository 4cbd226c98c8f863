// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

/** A server has not become ready in time, but has not exited either. The run is inconclusive. */
final class NotReadyException extends RuntimeException {
    /** {@code facts} is a whole sentence. */
    NotReadyException(String facts) {
        super(facts);
    }
}
