// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import io.multiraft.host.rpc.Identity;
import java.time.Duration;
import java.util.List;

/**
 * Keeps removed servers from founding their group again. The options of the first servers name only each other. Once a
 * majority of them has been removed, they could start with empty directories without ever meeting a member, and clients
 * that still have their addresses would write to an empty cluster. So the members keep greeting these addresses.
 */
record FormerFounders(Member member, Network network) {
    /** Less than any {@link AdmissionRule#delay} of founders. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Greets them now, and for as long as the server runs. Whatever answers there has no say in the group. */
    void greetRegularly() {
        addressesFor(member.identity())
                .forEach(address ->
                        network.greet(member.greeting().setTo(address).build(), answer -> {}));
        network.schedule(INTERVAL, this::greetRegularly);
    }

    private static List<String> addressesFor(Identity server) {
        if (!Identities.isAdmitted(server) || Identities.isRemoved(server)) {
            return List.of();
        }
        List<String> removed = server.getMembersList().stream()
                .filter(address -> Identities.knowsRemovalOf(server, address))
                .toList();
        return 2 * removed.size() > server.getMembersCount() ? removed : List.of();
    }
}
