// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.IdentityRecord;
import io.multiraft.host.storage.LevelDbStorage;
import io.multiraft.host.storage.NodeIdentity;
import java.nio.file.Path;
import java.util.List;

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
     * @throws Violation if a server cannot be restarted
     * @throws NotReadyException if the server is not refused in time
     */
    void run() throws InterruptedException {
        ProcessGroup group = deployment.group(fault.group());
        List<String> names = ProcessGroup.shuffled(group.serverNames(), fault.seed());
        String lagging = names.get(0);
        String victim = names.get(1);
        List<String> others = names.subList(2, names.size());
        group.awaitAdmitted();

        eventLog.append("kill -9 server " + lagging + ", so that it misses writes");
        group.process(lagging).kill();
        Thread.sleep(fault.durationMillis());
        names.forEach(name -> group.process(name).kill());
        Path directory = folder.dataDirectory(victim);
        Path original = directory.resolveSibling(directory.getFileName() + "-original");
        FileAccess.runUnchecked(() -> FileAccess.move(directory, original));
        boolean isWipe = fault.kind() == LiveFault.Kind.WIPE;
        if (!isWipe) {
            try {
                createForeign(directory, original);
            } catch (DataDirectoryException e) {
                throw new NotReadyException("The run cannot continue: " + e.getMessage() + ".");
            }
        }
        eventLog.append("kill -9 the rest of its group; restart " + lagging + ", and " + victim + " with "
                + (isWipe ? "an empty directory" : "the directory of another cluster"));
        awaitRefusal(group, victim, lagging, others);

        eventLog.append("server " + victim + " was refused; it gets its own directory back");
        FileAccess.deleteFolder(directory);
        FileAccess.runUnchecked(() -> FileAccess.move(original, directory));
        group.process(victim).start();
        deployment.awaitReady();
    }

    private void awaitRefusal(ProcessGroup group, String victim, String lagging, List<String> others)
            throws InterruptedException {
        group.process(victim).start();
        group.process(lagging).start();
        group.process(lagging).awaitReady();
        if (group.process(victim).becomesReady()) {
            Thread.sleep(ALONE_MILLIS);
        }
        others.forEach(name -> group.process(name).start());
        for (String name : others) {
            group.process(name).awaitReady();
        }
        group.process(victim).awaitRefusal();
    }

    /** Creates the directory that the server would have in another cluster with the same addresses and changes. */
    private static void createForeign(Path directory, Path original) throws DataDirectoryException {
        NodeIdentity node = LevelDbStorage.ownerOf(original).orElseThrow();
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
        }
    }
}
