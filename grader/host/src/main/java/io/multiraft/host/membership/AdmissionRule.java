// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Identity;

/** What one round of greetings means for a server with an empty directory. */
sealed interface AdmissionRule permits Admission, JoinAdmission {
    /** Whether the round allows the admission. */
    boolean isPossible();

    /** Whether the server would begin a new cluster without having heard from all members. */
    boolean foundsClusterWithoutAllMembers();

    /** A line for the user that says why the admission is not possible, and what to do. */
    String describeWait();

    /** The identity of the server as a member. The admission must be possible. */
    Identity admitted();
}
