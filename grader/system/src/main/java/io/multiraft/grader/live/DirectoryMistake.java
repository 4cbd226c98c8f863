// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.cluster.StatusQuery.ServerStatus;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Starts a server with an empty directory, or with that of another cluster, at the worst moment: together with a member
 * that has missed the latest writes. If the two formed a majority, these writes would be lost. When the server has been
 * refused, it gets its own directory back.
 */
record DirectoryMistake(LiveFault fault, Deployment deployment, RunFolder folder, EventLog eventLog) {
    /** Long enough for an election, if the two servers could hold one. */
    private static final long ALONE_MILLIS = 1_500;

    private static final String FOREIGN = "foreign";

    /**
     * Makes the mistake and corrects it. All servers must be running.
     *
     * @return the error message of a server that could not be restarted, if there is one
     * @throws NotReadyException if the server is not refused in time
     */
    Optional<String> run() throws InterruptedException {
        ProcessGroup group = deployment.group(fault.group());
        List<String> names = ProcessGroup.shuffled(group.serverNames(), fault.seed());
        String lagging = names.get(0);
        String victim = names.get(1);
        List<String> others = names.subList(2, names.size());
        ServerStatus status = group.awaitAdmitted().get(group.serverNames().indexOf(victim));

        eventLog.append("kill -9 server " + lagging + ", so that it misses writes");
        group.process(lagging).kill();
        Thread.sleep(fault.durationMillis());
        names.forEach(name -> group.process(name).kill());
        Path directory = folder.dataDirectory(victim);
        Path original = directory.resolveSibling(directory.getFileName() + "-original");
        move(directory, original);
        boolean isWipe = fault.kind() == LiveFault.Kind.WIPE;
        if (!isWipe) {
            createForeign(directory, original, status);
        }
        eventLog.append("kill -9 the rest of its group; restart " + lagging + ", and " + victim + " with "
                + (isWipe ? "an empty directory" : "the directory of another cluster"));
        Optional<String> problem = awaitRefusal(group, victim, lagging, others);
        if (problem.isPresent()) {
            return problem;
        }

        eventLog.append("server " + victim + " was refused; it gets its own directory back");
        RunFolder.delete(directory);
        move(original, directory);
        group.process(victim).start();
        return group.awaitReady(names);
    }

    private Optional<String> awaitRefusal(ProcessGroup group, String victim, String lagging, List<String> others)
            throws InterruptedException {
        group.process(victim).start();
        group.process(lagging).start();
        Optional<String> problem = group.awaitReady(List.of(lagging));
        if (group.process(victim).awaitReady().isEmpty()) {
            Thread.sleep(ALONE_MILLIS);
        }
        others.forEach(name -> group.process(name).start());
        return problem.or(() -> group.awaitReady(others))
                .or(() -> group.process(victim).awaitRefusal());
    }

    /** Creates the directory that the server would have in another cluster with the same addresses and changes. */
    private static void createForeign(Path directory, Path original, ServerStatus status) {
        String[] kindAndId = status.server().split(" ", 2);
        NodeIdentity node = new NodeIdentity(kindAndId[0], kindAndId[1]);
        try (LevelDbStorage own = LevelDbStorage.open(original, node, warning -> {});
                LevelDbStorage foreign = LevelDbStorage.open(directory, node, warning -> {})) {
            Identity stored = IdentityRecord.readOrCreate(own);
            Identity.Builder identity =
                    stored.toBuilder().setDirectory(FOREIGN).setCluster(FOREIGN).clearOtherGroups();
            stored.getPeersMap()
                    .keySet()
                    .forEach(peer -> identity.putPeers(
                            peer,
                            KnownDirectory.newBuilder().setId(FOREIGN + peer).build()));
            IdentityRecord.write(foreign, identity.build());
        } catch (DataDirectoryException e) {
            throw new NotReadyException("The run cannot continue: " + e.getMessage() + ".");
        }
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rename " + from, e);
        }
    }
}
