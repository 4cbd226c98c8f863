// SPDX-License-Identifier: Apache-2.0
package io.multiraft.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.multiraft.host.HostListener;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Keeps the reasons why servers could not be reached just now, for the message of a call that fails. Thread-safe. */
class ConnectFailures implements HostListener {
    /** A failure that lasts is repeated within this time. */
    private static final Duration LIFETIME = Duration.ofSeconds(5);

    private final Cache<Address, String> reasons =
            CacheBuilder.newBuilder().expireAfterWrite(LIFETIME).build();

    @Override
    public void connectFailed(Address node, Address peer, Throwable cause) {
        if (Channels.isNotListening(cause)) {
            reasons.invalidate(peer); // that is what a missing reply suggests anyway
        } else {
            reasons.put(peer, Channels.describe(cause));
        }
    }

    /** {@code problem}, followed by the reasons in parentheses, if there are any. */
    final String addTo(String problem) {
        StringJoiner text = new StringJoiner("; ", " (", ")").setEmptyValue("");
        new TreeMap<>(reasons.asMap())
                .forEach((server, reason) -> text.add("cannot connect to " + server + ": " + reason));
        return problem + text;
    }
}
