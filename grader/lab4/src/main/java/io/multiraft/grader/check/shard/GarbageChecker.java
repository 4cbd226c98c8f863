// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.harness.TrackedKeys;
import io.multiraft.grader.lab4.harness.WrittenRecords;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds values that a server still stores although its group no longer owns their bucket. Every value of a run contains
 * a token, that is, a unique text by which this class recognises the value in the storage of a server. A server
 * may encode its values, so it is also asked which of the {@link WrittenRecords} its state contains.
 */
public final class GarbageChecker {

    /** The length of a value that exceeds {@link ShardLimits#EMPTY_GROUP_BYTES} even if a server compresses it. */
    public static final int LARGE_VALUE_BYTES = 8_000;

    private static final Pattern TOKEN = Pattern.compile("p?\\d+\\.\\d+;");

    /** How long to wait for the result of {@link WrittenRecords#TASK}; the server may be busy with its disk. */
    private static final long TASK_TIMEOUT_MICROS = 1_000_000;

    private final Simulation simulation;
    private final KnownConfigs configs;
    private final DelayReasons delays;
    private final HandoverOracle handovers;
    private final TrackedKeys keys;
    private final Map<Long, List<Address>> groups;
    private final Function<SimNode, Collection<ByteString>> storedValues;
    private final Map<String, ByteString> keysByToken = new HashMap<>();

    /** Creates a checker that does not know any values yet; {@code groups} has the servers by gid. */
    public GarbageChecker(
            Simulation simulation,
            KnownConfigs configs,
            DelayReasons delays,
            HandoverOracle handovers,
            TrackedKeys keys,
            Map<Long, List<Address>> groups,
            Function<SimNode, Collection<ByteString>> storedValues) {
        this.simulation = simulation;
        this.configs = configs;
        this.delays = delays;
        this.handovers = handovers;
        this.keys = keys;
        this.groups = groups;
        this.storedValues = storedValues;
    }

    /** Adds a token, such as {@code p3.17;}, which occurs only in a value of {@code key}. */
    public void addToken(String token, ByteString key) {
        keysByToken.put(token, key);
    }

    /**
     * Describes the first value that a server stores although its group does not own the value's bucket; empty if there
     * is none. May advance the simulation.
     */
    public Optional<Text> findGarbage() {
        return findGarbage(server -> true);
    }

    /** Like {@link #findGarbage()}, but looks only at some servers. */
    public Optional<Text> findGarbage(Predicate<Address> isChecked) {
        for (long gid : groups.keySet()) {
            for (Address address : groups.get(gid).stream().filter(isChecked).toList()) {
                SimNode server = simulation.node(address);
                Optional<Text> found = findToken(gid, server).or(() -> findWrittenRecord(gid, server));
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Text> findToken(long gid, SimNode server) {
        for (ByteString stored : storedValues.apply(server)) {
            for (String token : tokensIn(stored.toString(StandardCharsets.ISO_8859_1))) {
                ByteString key = keysByToken.get(token);
                if (key != null && !owns(gid, key)) {
                    Text garbage =
                            Text.of("shard.value-kept", server, gid, token, key.toStringUtf8(), keys.bucketOf(key));
                    return Optional.of(describe(garbage, gid, key));
                }
            }
        }
        return Optional.empty();
    }

    /** Tries the pattern only just before each semicolon, because a test that waits searches large values many times. */
    static List<String> tokensIn(String text) {
        List<String> tokens = new ArrayList<>();
        Matcher matcher = TOKEN.matcher(text);
        for (int end = text.indexOf(';'); end >= 0; end = text.indexOf(';', end + 1)) {
            int start = end;
            while (start > 0 && "p0123456789.".indexOf(text.charAt(start - 1)) >= 0) {
                start--;
            }
            if (matcher.region(start, end + 1).find()) {
                tokens.add(matcher.group());
            }
        }
        return tokens;
    }

    private Optional<Text> findWrittenRecord(long gid, SimNode server) {
        List<ByteString> results = new ArrayList<>();
        simulation.submit(server.address(), WrittenRecords.TASK, ByteString.EMPTY, results::add);
        simulation.runUntil(simulation.nowMicros() + TASK_TIMEOUT_MICROS, () -> !results.isEmpty() || !server.isUp());
        return results.stream()
                .flatMap(result -> WrittenRecords.clientKeys(result).stream())
                .filter(key -> !owns(gid, key))
                .findFirst()
                .map(key -> describe(
                        Text.of("shard.record-kept", server, gid, key.toStringUtf8(), keys.bucketOf(key)), gid, key));
    }

    private boolean owns(long gid, ByteString key) {
        return configs.ownerOf(keys.bucketOf(key)) == gid;
    }

    private Text describe(Text garbage, long gid, ByteString key) {
        int bucket = keys.bucketOf(key);
        return Text.sentences(
                garbage.breaking(handovers.rulesOfGarbage(gid, each -> each == bucket)),
                configs.describeOwners(bucket, configs.latestVersion()),
                delays.describeLastDelete(bucket));
    }
}
