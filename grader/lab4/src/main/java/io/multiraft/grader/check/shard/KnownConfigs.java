// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.shard;

import static io.multiraft.grader.check.shard.HandoverMessages.CONFIG_METHOD;

import com.google.common.collect.Streams;
import io.multiraft.config.Config;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigRequest;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.check.config.ConfigReplies;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.shard.group.Handover;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Collects the configurations that config servers have sent. A configuration that was never sent can only be known to
 * the config servers. Only the administrator may change the configuration, so that the test knows all versions.
 */
public final class KnownConfigs implements Observer {
    /** A bucket moves from the group {@code fromGid} to another group, {@code toGid}. */
    public record Transfer(Handover handover, long fromGid, long toGid) {}

    private static final int MAX_LISTED_OWNERS = 8;

    private final TreeMap<Long, Config> versions = new TreeMap<>();
    private final List<Address> configServers;
    private final Address admin;

    /** Creates an observer; {@code admin} is the client that sends the changes of the test. */
    public KnownConfigs(List<Address> configServers, Address admin) {
        this.configServers = configServers;
        this.admin = admin;
    }

    @Override
    public void onSend(Message message) {
        if (!message.method().equals(CONFIG_METHOD)) {
            return;
        }
        if (message.isReply()) {
            ConfigReply reply = message.parse(ConfigReply.parser());
            if (reply.hasConfig() && configServers.contains(message.from())) {
                add(ConfigReplies.configIn(reply));
            }
        } else if (!message.from().equals(admin)) {
            ConfigCommand command = message.parse(ConfigRequest.parser()).getCommand();
            Violation.require(
                    command.hasQuery(),
                    Property.PROTOCOL,
                    () -> Text.of("shard.config-changed-by-node", message.from(), CommandRules.describe(command)));
        }
    }

    private void add(Config config) {
        Config known = versions.putIfAbsent(config.version(), config);
        if (known != null && !known.equals(config)) {
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    known.buckets().equals(config.buckets())
                            ? Text.of("shard.groups-differ", config.version(), known.groups(), config.groups())
                            : Text.of("shard.owners-differ", config.version(), known.buckets(), config.buckets()));
        }
    }

    /** The newest known configuration. */
    public Optional<Config> latest() {
        return Optional.ofNullable(versions.lastEntry()).map(Map.Entry::getValue);
    }

    /** The configuration with this version; empty if it is not known. */
    public Optional<Config> get(long version) {
        return Optional.ofNullable(versions.get(version));
    }

    /** The version of the newest known configuration; 0 if none is known. */
    public long latestVersion() {
        return versions.isEmpty() ? 0 : versions.lastKey();
    }

    /** The lowest version from 1 up to and including {@code version} that is not known. */
    OptionalLong firstUnknownVersion(long version) {
        return LongStream.rangeClosed(1, version)
                .filter(each -> !versions.containsKey(each))
                .findFirst();
    }

    /** The owner of {@code bucket} in the newest known configuration; {@link Config#UNASSIGNED} if there is none. */
    public long ownerOf(int bucket) {
        return latest().map(config -> ownerIn(config, bucket)).orElse(Config.UNASSIGNED);
    }

    /** The lowest version that is at least {@code version} and in which group {@code gid} owns {@code bucket}. */
    public Optional<Long> firstVersionWithOwner(long version, int bucket, long gid) {
        return versions.tailMap(version, true).values().stream()
                .filter(config -> ownerIn(config, bucket) == gid)
                .map(Config::version)
                .findFirst();
    }

    /** The last of the {@link #transfers}. */
    public Optional<Transfer> lastTransfer(int bucket, long version) {
        return Streams.findLast(transfers(bucket, version).stream());
    }

    /**
     * The transfers of {@code bucket} up to and including {@code version}; none if one of these versions is unknown.
     */
    List<Transfer> transfers(int bucket, long version) {
        List<Transfer> transfers = new ArrayList<>();
        long lastOwner = Config.UNASSIGNED;
        long lastOwnedVersion = 0;
        for (long current = 1; current <= version; current++) {
            Config config = versions.get(current);
            if (config == null) {
                return List.of();
            }
            long owner = ownerIn(config, bucket);
            if (owner != Config.UNASSIGNED) {
                if (lastOwner != Config.UNASSIGNED && owner != lastOwner) {
                    transfers.add(new Transfer(new Handover(bucket, lastOwnedVersion + 1), lastOwner, owner));
                }
                lastOwner = owner;
                lastOwnedVersion = current;
            }
        }
        return transfers;
    }

    /** The gid of the owner of {@code bucket} in a known {@code version}. */
    public long ownerIn(long version, int bucket) {
        return get(version).map(config -> ownerIn(config, bucket)).orElse(Config.UNASSIGNED);
    }

    /** Whether the bucket of {@code transfer} has had no owner between its two groups. */
    public boolean wasUnassigned(Transfer transfer) {
        return ownerIn(transfer.handover().version(), transfer.handover().bucket()) == Config.UNASSIGNED;
    }

    /**
     * The transfer for which group {@code gid} may wait at {@code version}; empty if it does not own {@code bucket} then,
     * or if no other group has owned the bucket before.
     */
    public Optional<Transfer> transferTo(long gid, int bucket, long version) {
        return lastTransfer(bucket, version).filter(transfer -> ownerIn(versions.get(version), bucket) == gid);
    }

    /** The last transfer of each bucket that has moved. */
    List<Transfer> lastTransfers() {
        return IntStream.range(
                        0, latest().map(config -> config.buckets().size()).orElse(0))
                .mapToObj(bucket -> lastTransfer(bucket, latestVersion()))
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * A sentence that lists the owners of {@code bucket}. If there are many, it lists only those around the version
     * {@code focus}.
     */
    Text describeOwners(int bucket, long focus) {
        List<Text> owners = new ArrayList<>();
        int countUpToFocus = 0;
        long previousOwner = Config.UNASSIGNED;
        for (Config config : versions.values()) {
            long owner = ownerIn(config, bucket);
            if (owner != previousOwner) {
                owners.add(
                        owner == Config.UNASSIGNED
                                ? Text.of("shard.unassigned-from", config.version())
                                : Text.of("shard.owner-from", owner, config.version()));
                countUpToFocus += config.version() <= focus ? 1 : 0;
            }
            previousOwner = owner;
        }
        int end = Math.min(owners.size(), Math.max(MAX_LISTED_OWNERS, countUpToFocus + 2));
        int start = Math.max(0, end - MAX_LISTED_OWNERS);
        Text gap = Text.of("shard.omitted");
        Text shown = Text.list(List.of(
                start > 0 ? gap : Text.EMPTY,
                Text.list(owners.subList(start, end)),
                end < owners.size() ? gap : Text.EMPTY));
        return Text.of("shard.owners", bucket, owners.isEmpty() ? Text.of("shard.never-owned") : shown)
                .asSentence();
    }

    private static long ownerIn(Config config, int bucket) {
        return bucket >= 0 && bucket < config.buckets().size()
                ? config.buckets().get(bucket)
                : Config.UNASSIGNED;
    }
}
