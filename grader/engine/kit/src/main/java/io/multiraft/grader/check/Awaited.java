// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.Set;

/**
 * Something that is still waiting at the end of a failed run.
 *
 * @param description a sentence that says who waits for what
 * @param purpose that of the requests which could end the wait
 * @param formerAddresses addresses that their receiver no longer has
 */
public record Awaited(Text description, Purpose purpose, Set<Address> formerAddresses) {
    public Awaited(Text description, Purpose purpose) {
        this(description, purpose, Set.of());
    }

    /** What a request is sent for. */
    public sealed interface Purpose {}

    /** Entries and chunks of a snapshot. */
    public record Replication(Address follower) implements Purpose {}

    /** AppendEntries without entries. */
    public record Heartbeats(Address follower) implements Purpose {}

    public record Commands(Address client) implements Purpose {}

    /** Queries for a configuration, by a group such as {@code g1}. */
    public record Queries(String group) implements Purpose {}

    /** {@code method} is Pull, Push or Delete. */
    public record Handover(String method, int bucket, long version) implements Purpose {}
}
