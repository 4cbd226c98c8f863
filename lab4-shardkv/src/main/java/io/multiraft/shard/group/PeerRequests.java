// SPDX-License-Identifier: Apache-2.0
package io.multiraft.shard.group;

import io.multiraft.node.Address;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps track of a leader's requests to other groups, and chooses the server for each attempt. A request is retried
 * until it succeeds. The caller should send no more requests to a group that {@link #isAtLimit}, so that a group that
 * is down does not delay the requests to others.
 *
 * <p>The life cycle of a request:
 *
 * <ol>
 *   <li>{@link #startAttempt} chooses a server, and the caller sends the request to it.
 *   <li>When a reply arrives, the caller ignores it unless the attempt {@link #isCurrent}.
 *   <li>If the reply is an error, the caller calls {@link #fail}. After the next call of {@link #expireAttempts}, the
 *       request can be retried, with another server.
 *   <li>Otherwise, the caller proposes a command with the result. When the proposal has an outcome, the caller calls
 *       {@link #complete}. Then another request with the same key can start immediately.
 *   <li>If an attempt is not completed in time, {@link #expireAttempts} ends it.
 * </ol>
 *
 * @param <K> identifies a request
 */
public final class PeerRequests<K extends Comparable<K>> {
    private static final int MAX_CONCURRENT_PER_GROUP = 4;

    private final long timeoutMicros;
    private final Map<K, Attempt> attempts = new TreeMap<>();

    /** By gid: the {@link Attempt#position} of the next attempt. */
    private final Map<Long, Integer> nextPositions = new HashMap<>();

    /** By request: why its latest attempt failed. The requests are in the order in which they failed. */
    private final Map<K, String> failures = new LinkedHashMap<>();

    /** By request: the servers at which it has failed, and which it skips until it has tried all others. */
    private final Map<K, Set<Address>> failedServers = new HashMap<>();

    /**
     * An attempt to send a request to a server of another group.
     *
     * @param position the server's position among the members of its group, modulo their number. It increases after
     *     failures, so that the servers take turns.
     */
    public record Attempt(long gid, int position, Address server, long sentAtMicros, boolean failed) {

        Attempt asFailed() {
            return new Attempt(gid, position, server, sentAtMicros, true);
        }
    }

    /** Creates an object without requests. An attempt times out if it is not completed within {@code timeout}. */
    public PeerRequests(Duration timeout) {
        this.timeoutMicros = timeout.toNanos() / 1_000;
    }

    /**
     * Starts an attempt. Returns empty if the previous attempt with this key has not ended.
     *
     * @param members all servers of the group, at least one
     */
    public Optional<Attempt> startAttempt(K key, long gid, List<Address> members, long nowMicros) {
        if (attempts.containsKey(key)) {
            return Optional.empty();
        }
        int position = choosePosition(key, gid, members);
        Address server = members.get(position % members.size());
        Attempt attempt = new Attempt(gid, position, server, nowMicros, false);
        attempts.put(key, attempt);
        return Optional.of(attempt);
    }

    /**
     * All requests to a group advance its position. So the position alone could be at a dead server whenever one
     * particular request is retried, and that request would never reach the others.
     */
    private int choosePosition(K key, long gid, List<Address> members) {
        Set<Address> skipped = failedServers.computeIfAbsent(key, request -> new HashSet<>());
        if (skipped.containsAll(members)) {
            skipped.clear();
        }
        int position = nextPositions.getOrDefault(gid, 0);
        while (skipped.contains(members.get(position % members.size()))) {
            position++;
        }
        return position;
    }

    /** Whether the maximum number of concurrent requests to the group has been reached. */
    public boolean isAtLimit(long gid) {
        return attempts.values().stream()
                        .filter(attempt -> attempt.gid() == gid)
                        .count()
                >= MAX_CONCURRENT_PER_GROUP;
    }

    /**
     * Returns {@code keys} in the order in which their requests should be started: first those whose latest attempt did
     * not fail, then the others, oldest failure first. Without this order, requests that fail again and again could use
     * up the limit of concurrent requests, and the others would never be sent.
     */
    public Iterable<K> inRoundRobinOrder(Collection<K> keys) {
        return () -> Stream.concat(
                        keys.stream().filter(key -> !failures.containsKey(key)),
                        failures.keySet().stream().filter(keys::contains))
                .iterator();
    }

    /** Whether {@code attempt} is the current attempt, so that a reply to it still counts. */
    public boolean isCurrent(K key, Attempt attempt) {
        return attempt.equals(attempts.get(key));
    }

    /** Ends an attempt that got a reply without an error. Another attempt with this key can start immediately. */
    public void complete(K key, Attempt attempt) {
        if (attempts.remove(key, attempt)) {
            failures.remove(key);
            failedServers.remove(key);
            failedServers.values().forEach(servers -> servers.remove(attempt.server())); // it works again
        }
    }

    /** Marks an attempt as failed. It ends with the next call of {@link #expireAttempts}, which acts as backoff. */
    public void fail(K key, Attempt attempt, String reason) {
        if (attempts.replace(key, attempt, attempt.asFailed())) {
            recordFailure(key, attempt.server() + " returned " + reason);
            useNextMember(attempt);
        }
    }

    private void recordFailure(K key, String reason) {
        failures.remove(key); // so that put moves the key to the end of the map
        failures.put(key, reason);
        failedServers.get(key).add(attempts.get(key).server());
    }

    /** Selects the next member. If several requests to the same member fail, the selection advances only once. */
    private void useNextMember(Attempt attempt) {
        nextPositions.merge(attempt.gid(), attempt.position() + 1, Math::max);
    }

    /** Ends all attempts that have failed or timed out, so that they can be retried. To be called periodically. */
    public void expireAttempts(long nowMicros) {
        Iterator<Map.Entry<K, Attempt>> iterator = attempts.entrySet().iterator();
        while (iterator.hasNext()) {
            Map.Entry<K, Attempt> entry = iterator.next();
            Attempt attempt = entry.getValue();
            if (attempt.failed()) {
                iterator.remove();
            } else if (nowMicros - attempt.sentAtMicros() >= timeoutMicros) {
                recordFailure(entry.getKey(), attempt.server() + " of group " + attempt.gid() + " took too long");
                useNextMember(attempt);
                iterator.remove();
            }
        }
    }

    /** Removes all attempts and failures. To be called when this server is not the leader. */
    public void cancelAll() {
        attempts.clear();
        failures.clear();
        failedServers.clear();
    }

    /** Why the latest finished attempt failed; empty if it did not fail. */
    public String lastFailure(K key) {
        return failures.getOrDefault(key, "");
    }
}
