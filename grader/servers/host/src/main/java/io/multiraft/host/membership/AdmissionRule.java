// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Identity;
import java.time.Duration;
import java.util.List;

/** What one round of greetings means for a server with an empty directory. */
sealed interface AdmissionRule permits Admission, JoinAdmission {
    /** Whether the round allows the admission. */
    boolean isPossible();

    /** For how long the admission must be possible, so that the members of an existing cluster can object. */
    Duration delay();

    /** Throws a {@link RefusedException} if the server can never be admitted at its address. */
    void requireUsableAddress();

    /** The addresses that the repliers have named, and that the next round must greet. */
    List<String> addresses();

    /** A line for the user that says why the admission is not possible, and what to do. */
    String describeWait();

    /** The identity of the server as a member. The admission must be possible. */
    Identity admitted();
}
