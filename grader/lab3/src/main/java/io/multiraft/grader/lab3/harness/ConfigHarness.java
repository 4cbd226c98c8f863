// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab3.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigServer;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.harness.ShownState;
import io.multiraft.grader.lab2.harness.ChangeRecorder;
import io.multiraft.grader.lab2.harness.InstrumentedRaftFactory;
import io.multiraft.grader.lab2.harness.KvHarness;
import io.multiraft.grader.load.ForwardingApplication;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.sim.CreatedObjects;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.node.port.NodeRuntime;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.ServiceOptions;
import io.multiraft.service.State;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Creates config servers from the implementations under test. */
public final class ConfigHarness {
    /** Salt that is mixed with the applied index to choose the past version in a sample pseudo-randomly. */
    private static final long PAST_VERSION_SALT = 0x50415354;

    /** Report with a {@link ConfigSample}, after each applied entry and each installed snapshot. */
    public static final String CONFIG_SAMPLE = "config-sample";

    /** Report with the reply to a query for the latest version, between two changes that are in the same entry. */
    public static final String INTERMEDIATE_CONFIG = "intermediate-config";

    private ConfigHarness() {}

    /**
     * Returns a factory for servers. After each applied entry and each installed snapshot, a server reports {@link
     * KvHarness#STATE}, a hash over its latest configuration.
     */
    public static NodeRuntime.NodeFactory serverFactory(
            Implementations implementations, List<Address> members, ServiceOptions options, int nBuckets) {
        return serverFactory(implementations, members, options, nBuckets, false, (report, probe) -> index -> {
            ByteString latest = probe.query(ConfigCommands.LATEST);
            report.accept(new NodeEffect.Report(KvHarness.STATE, SimRandom.mix(0, latest.toStringUtf8()), index));
        });
    }

    /**
     * Returns a factory for servers that report a {@link #CONFIG_SAMPLE} after each applied entry and each installed
     * snapshot.
     *
     * @param withPastVersion whether each sample also contains a randomly chosen existing version; requires step 3C
     */
    public static NodeRuntime.NodeFactory sampledServerFactory(
            Implementations implementations,
            List<Address> members,
            ServiceOptions options,
            int nBuckets,
            boolean withPastVersion) {
        return serverFactory(implementations, members, options, nBuckets, true, (report, probe) -> index -> {
            ByteString latest = probe.query(ConfigCommands.LATEST);
            long versions = latestVersion(latest) + 1;
            // the version depends on the index only, so that all servers report the same one
            long past = withPastVersion ? Math.floorMod(SimRandom.mix(index, PAST_VERSION_SALT), versions) : -1;
            ConfigSample sample =
                    new ConfigSample(index, latest, past, withPastVersion ? probe.query(past) : ByteString.EMPTY);
            report.accept(new NodeEffect.Report(CONFIG_SAMPLE, versions - 1, sample));
        });
    }

    private static long latestVersion(ByteString reply) {
        try {
            return Math.max(0, ConfigReply.parseFrom(reply).getConfig().getVersion());
        } catch (InvalidProtocolBufferException e) {
            return 0; // the oracle that receives the report rejects such a reply
        }
    }

    private static NodeRuntime.NodeFactory serverFactory(
            Implementations implementations,
            List<Address> members,
            ServiceOptions options,
            int nBuckets,
            boolean reportsEachChange,
            BiFunction<Consumer<NodeEffect>, StateProbe, Consumer<Long>> newChangeListener) {
        return report -> {
            StateProbe probe = new StateProbe(implementations.config().create(nBuckets));
            ChangeReporter reporter = new ChangeReporter(probe, report);
            ChangeRecorder changes = new ChangeRecorder(report);
            InstrumentedRaftFactory raft = new InstrumentedRaftFactory(
                    implementations.raft(),
                    ConfigServiceGrpc.SERVICE_NAME,
                    report,
                    changes,
                    newChangeListener.apply(report, probe).andThen(index -> reporter.endEntry()));
            probe.service = implementations
                    .service()
                    .create(raft, members, changes.observe(reportsEachChange ? reporter : probe.application), options);
            CreatedObjects.add(new ShownState.OfConfigs(() -> probe.service.state(), probe::query));
            return new ConfigServer(probe.service, nBuckets);
        };
    }

    /** Reports the versions that no sample contains, because the service puts several commands into one entry. */
    private static final class ChangeReporter extends ForwardingApplication<ConfigCommand> {
        private final StateProbe probe;
        private final Consumer<NodeEffect> report;
        private boolean entryHasChange;

        ChangeReporter(StateProbe probe, Consumer<NodeEffect> report) {
            super(probe.application);
            this.probe = probe;
            this.report = report;
        }

        void endEntry() {
            entryHasChange = false;
        }

        @Override
        public ExecutionResult execute(ConfigCommand command, State state) {
            if (!command.hasQuery()) {
                if (entryHasChange) {
                    report.accept(new NodeEffect.Report(INTERMEDIATE_CONFIG, 0, probe.query(ConfigCommands.LATEST)));
                }
                entryHasChange = true;
            }
            return super.execute(command, state);
        }
    }

    /**
     * Reads the state by querying the application directly, so its storage format does not matter. The queries are
     * executed like commands from the log, because the application supports that in every step of the lab.
     */
    private static final class StateProbe {
        private final Application<ConfigCommand> application;
        private ReplicatedService service;

        StateProbe(Application<ConfigCommand> application) {
            this.application = application;
        }

        ByteString query(long version) {
            return ChangeRecorder.probe(application, ConfigCommands.query(version), service.state());
        }
    }
}
