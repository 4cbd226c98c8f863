// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.SimNode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds values that a server still stores although its group no longer owns their bucket. Every value of a run contains
 * a token, that is, a unique text by which this class recognises the value in the storage of a server.
 */
public final class GarbageChecker {
    private static final Pattern TOKEN = Pattern.compile("p?\\d+\\.\\d+;");
    private static final String KEYSPACE = "data";

    private record KeyInBucket(ByteString key, int bucket) {}

    private final KnownConfigs configs;
    private final Map<String, KeyInBucket> keysByToken = new HashMap<>();

    /** Creates a checker that does not know any values yet. */
    public GarbageChecker(KnownConfigs configs) {
        this.configs = configs;
    }

    /** Adds a token, such as {@code p3.17;}, which occurs only in a value of {@code key}. */
    public void addToken(String token, ByteString key, int bucket) {
        keysByToken.put(token, new KeyInBucket(key, bucket));
    }

    /**
     * Describes the first value that a server of the groups {@code gids} stores although its group does not own the
     * value's bucket; empty if there is none.
     *
     * @param serversOf returns the servers of a group
     */
    public Optional<String> findGarbage(Iterable<Long> gids, LongFunction<List<SimNode>> serversOf) {
        for (long gid : gids) {
            for (SimNode server : serversOf.apply(gid)) {
                Optional<String> found = findGarbage(gid, server);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> findGarbage(long gid, SimNode server) {
        for (ByteString stored :
                server.currentImage().toMap().getOrDefault(KEYSPACE, Map.of()).values()) {
            Matcher tokens = TOKEN.matcher(stored.toString(StandardCharsets.ISO_8859_1));
            while (tokens.find()) {
                KeyInBucket found = keysByToken.get(tokens.group());
                if (found != null && configs.ownerOf(found.bucket()) != gid) {
                    return Optional.of(server + " of group " + gid + " still stores " + tokens.group()
                            + ", a value of key \"" + found.key().toStringUtf8() + "\" in bucket " + found.bucket()
                            + ". Owners of bucket " + found.bucket() + ": "
                            + configs.describeOwners(found.bucket()) + ".");
                }
            }
        }
        return Optional.empty();
    }
}
