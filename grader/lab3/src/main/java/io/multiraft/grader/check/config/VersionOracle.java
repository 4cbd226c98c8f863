// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.Config;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.harness.ConfigSample;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.node.port.NodeEffect;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the configurations on the servers after each applied entry. Servers with the same applied index must have the
 * same configuration, whether they got it from the log or from a snapshot. An entry creates at most one version, and no
 * server may lose a version.
 */
public final class VersionOracle implements Observer {

    private record ObservedConfig(ByteString encodedReply, Config latest, SimNode node) {}

    private final ConfigHistoryChecker checker;
    private final Map<Long, ObservedConfig> firstConfigByIndex = new HashMap<>();

    /** For each past version, a reply that was already checked. Identical replies are not decoded again. */
    private final Map<Long, ByteString> checkedReplies = new HashMap<>();

    /** Creates an oracle that passes all versions found on servers to {@code checker}. */
    public VersionOracle(ConfigHistoryChecker checker) {
        this.checker = checker;
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Report report && report.detail() instanceof ConfigSample sample) {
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
        Config latest = decode(node, "the latest version", sample.latestReply());
        if (first != null && !first.latest().equals(latest)) {
            throw new Violation(
                    Property.DETERMINISM,
                    Property.CONFIG_HISTORY,
                    node + " and " + (node.equals(first.node()) ? "an earlier state of " : "") + first.node()
                            + " have both applied the log up to index " + sample.index()
                            + ", but their latest versions differ: " + ConfigHistoryChecker.describe(latest) + " and "
                            + ConfigHistoryChecker.describe(first.latest()) + ".");
        }
        checker.recordServerConfig(node.toString(), latest);
        firstConfigByIndex.putIfAbsent(sample.index(), new ObservedConfig(sample.latestReply(), latest, node));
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
        if (step < 0 || step > 1) {
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    "The latest version was " + before.latest().version() + " on " + before.node() + " after index "
                            + index + ", but " + after.latest().version() + " on " + after.node() + " after index "
                            + next + ". "
                            + (step < 0
                                    ? "A server must not lose a version."
                                    : "A command creates at most one version."));
        }
    }

    private void checkPastVersion(SimNode node, ConfigSample sample) {
        if (sample.pastReply().equals(checkedReplies.get(sample.pastVersion()))) {
            return;
        }
        Config past = decode(node, "version " + sample.pastVersion(), sample.pastReply());
        if (past.version() != sample.pastVersion()) {
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    node + " returned version " + past.version() + " to a query for version " + sample.pastVersion()
                            + ".");
        }
        checker.recordServerConfig(node.toString(), past);
        checkedReplies.putIfAbsent(sample.pastVersion(), sample.pastReply());
    }

    private static Config decode(SimNode node, String queried, ByteString encodedReply) {
        try {
            ConfigReply reply = ConfigReply.parseFrom(encodedReply);
            if (reply.getError() == ErrorCode.OK && reply.hasConfig()) {
                return ConfigEncoding.decode(reply.getConfig());
            }
            throw new Violation(
                    Property.CONFIG_HISTORY,
                    Property.DETERMINISM,
                    node + " returned " + reply.getError()
                            + (reply.getError() == ErrorCode.OK ? " without a configuration" : "") + " to a query for "
                            + queried
                            + ", which exists. The test called the application directly, so the query is not"
                            + " in the trace.");
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new Violation(
                    Property.PROTOCOL,
                    "The reply of " + node + " to a query for " + queried
                            + " is not an encoded ConfigReply with a valid configuration: " + e.getMessage()
                            + ".");
        }
    }
}
