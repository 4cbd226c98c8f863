// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import static io.multiraft.grader.check.Violation.require;
import static io.multiraft.grader.check.config.CommandRules.describeVersion;
import static io.multiraft.grader.check.config.ConfigHistoryChecker.describe;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.lab3.harness.ConfigHarness;
import io.multiraft.grader.lab3.harness.ConfigSample;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Checks the configurations on the servers after each applied entry. Servers with the same applied index must have the
 * same configuration, whether they got it from the log or from a snapshot. A command creates at most one version, and no
 * server may lose a version.
 */
public final class VersionOracle implements Observer {

    private record ObservedConfig(ByteString encodedReply, Config latest, SimNode node, long event) {}

    private final ConfigHistoryChecker checker;
    private final LongSupplier eventCount;
    private final Map<Long, ObservedConfig> firstConfigByIndex = new HashMap<>();

    /** For each server: how many changes its current entry has had after the first one. */
    private final Map<SimNode, Integer> furtherChanges = new HashMap<>();

    /** The same for each index. */
    private final Map<Long, Integer> furtherChangesByIndex = new HashMap<>();

    /** For each past version, a reply that was already checked. Identical replies are not decoded again. */
    private final Map<Long, ByteString> checkedReplies = new HashMap<>();

    /** Creates an oracle that passes all versions found on servers to {@code checker}. */
    public VersionOracle(ConfigHistoryChecker checker, LongSupplier eventCount) {
        this.eventCount = eventCount;
        this.checker = checker;
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Report report && report.kind().equals(ConfigHarness.INTERMEDIATE_CONFIG)) {
            Config config = decode(node, ConfigCommands.LATEST, (ByteString) report.detail());
            checker.recordServerConfig(node.toString(), eventCount.getAsLong(), ConfigCommands.LATEST, config);
            furtherChanges.merge(node, 1, Integer::sum);
        } else if (effect instanceof NodeEffect.Report report && report.detail() instanceof ConfigSample sample) {
            Optional.ofNullable(furtherChanges.remove(node))
                    .ifPresent(count -> furtherChangesByIndex.put(sample.index(), count));
            checkLatest(node, sample);
            if (sample.pastVersion() >= 0) {
                checkPastVersion(node, sample);
            }
        }
    }

    private void checkLatest(SimNode node, ConfigSample sample) {
        ObservedConfig first = firstConfigByIndex.get(sample.index());
        if (first != null && first.encodedReply().equals(sample.latestReply())) {
            return;
        }
        Config latest = decode(node, ConfigCommands.LATEST, sample.latestReply());
        if (first != null && !first.latest().equals(latest)) {
            Object other = node.equals(first.node()) ? Text.of("config.earlier-state", node) : first.node();
            throw new Violation(
                    Property.DETERMINISM,
                    Property.CONFIG_HISTORY,
                    Text.of(
                            "config.servers-differ",
                            node,
                            other,
                            sample.index(),
                            describe(latest),
                            describe(first.latest()),
                            first.event()));
        }
        long event = eventCount.getAsLong();
        checker.recordServerConfig(node.toString(), event, ConfigCommands.LATEST, latest);
        firstConfigByIndex.putIfAbsent(sample.index(), new ObservedConfig(sample.latestReply(), latest, node, event));
        checkVersionStep(sample.index() - 1, sample.index());
        checkVersionStep(sample.index(), sample.index() + 1);
    }

    private void checkVersionStep(long index, long next) {
        ObservedConfig before = firstConfigByIndex.get(index);
        ObservedConfig after = firstConfigByIndex.get(next);
        if (before == null || after == null) {
            return;
        }
        long step = after.latest().version() - before.latest().version();
        if (step < 0 || step > 1 + furtherChangesByIndex.getOrDefault(next, 0)) {
            Text facts = Text.of(
                    step < 0 ? "config.version-lost" : "config.version-skipped",
                    before.latest().version(),
                    before.node(),
                    index,
                    after.latest().version(),
                    after.node(),
                    next,
                    Math.min(before.event(), after.event()));
            VersionRules rules = checker.rules();
            throw new Violation(
                    Property.CONFIG_HISTORY, step < 0 ? rules.ofOutdatedStart(facts) : rules.ofNumber(facts));
        }
    }

    private void checkPastVersion(SimNode node, ConfigSample sample) {
        if (sample.pastReply().equals(checkedReplies.get(sample.pastVersion()))) {
            return;
        }
        Config past = decode(node, sample.pastVersion(), sample.pastReply());
        require(
                past.version() == sample.pastVersion(),
                Property.CONFIG_HISTORY,
                () -> Text.of("config.other-version-stored", node, past.version(), sample.pastVersion()));
        checker.recordServerConfig(node.toString(), eventCount.getAsLong(), sample.pastVersion(), past);
        checkedReplies.putIfAbsent(sample.pastVersion(), sample.pastReply());
    }

    private Config decode(SimNode node, long version, ByteString encodedReply) {
        try {
            ConfigReply reply = ConfigReply.parseFrom(encodedReply);
            if (reply.getError() == ErrorCode.OK && reply.hasConfig()) {
                return ConfigEncoding.decode(reply.getConfig());
            }
            Object answer =
                    reply.getError() == ErrorCode.OK ? Text.of("config.ok-without-configuration") : reply.getError();
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    Property.DETERMINISM,
                    checker.rules()
                            .ofQuery(
                                    version,
                                    Text.of("config.version-not-on-server", node, answer, describeVersion(version))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new Violation(
                    Property.PROTOCOL,
                    Text.of("config.malformed-query-reply", node, describeVersion(version), e.getMessage()));
        }
    }
}
