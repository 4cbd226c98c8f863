// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.bench;

import io.multiraft.grader.cluster.TemporaryCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/** The systems with which this project can be compared. */
enum OtherSystem {
    ETCD,
    JRAFT,
    RHEAKV;

    /** Starts the servers in {@code cluster}, and returns clients that give up a command after {@code timeout}. */
    LoadClients start(TemporaryCluster cluster, Duration timeout) throws IOException {
        return switch (this) {
            case ETCD -> EtcdClients.start(cluster, timeout);
            case JRAFT -> SofaClients.start(label(), "JRaftStore", cluster, timeout);
            case RHEAKV -> SofaClients.start(label(), "RheaStore", cluster, timeout);
        };
    }

    /** The name on the command line. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
