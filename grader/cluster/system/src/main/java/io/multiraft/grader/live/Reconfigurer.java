// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.config.Config;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.ConfigResult;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.cluster.BlockingConfigClient;
import io.multiraft.grader.cluster.Destination;
import io.multiraft.grader.sim.SimRandom;
import io.multiraft.node.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Changes the configuration at random, in its own thread: groups join and leave, and buckets move. Groups that have
 * left keep running and may join again. The same seed gives the same sequence of changes, as long as no command fails.
 * Some changes follow the previous one without a pause.
 */
final class Reconfigurer implements AutoCloseable {
    /** Id of this class's own stream of random numbers, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x434F4E46;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * How many times {@link #joinAll} and {@link #queryLatest} try before they report a violation.
     */
    private static final int MAX_ATTEMPTS = 60;

    private static final int MIN_PAUSE_MILLIS = 300;
    private static final int MAX_PAUSE_MILLIS = 4_000;
    private static final int RARE_MOVE_PAUSE_MILLIS = 20_000;

    /** Upper limit of the pause while the configuration has no groups. It is low because no key is served then. */
    private static final int MAX_PAUSE_WITHOUT_GROUPS_MILLIS = 1_000;

    private static final int NO_PAUSE_PERMILLE = 250;
    private static final int MOVE_PERMILLE = 350;

    /** Probability of a join if both a join and a leave are possible. */
    private static final int JOIN_PERMILLE = 650;

    private final SortedMap<Long, List<Address>> allGroups;
    private final EventLog eventLog;
    private final HistoryRecorder recorder;
    private final SimRandom random;
    private final BlockingConfigClient configClient;
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    /** The latest known configuration. */
    private Config latest;

    private boolean hasOnlyRareMoves;

    /**
     * Prepares the random changes; {@link #start} begins them.
     *
     * @param configServers addresses of the config servers
     * @param groups all groups that can join, by gid, with the addresses of their servers
     */
    Reconfigurer(
            List<Address> configServers,
            SortedMap<Long, List<Address>> groups,
            long seed,
            EventLog eventLog,
            HistoryRecorder recorder) {
        this.allGroups = new TreeMap<>(groups);
        this.eventLog = eventLog;
        this.recorder = recorder;
        random = SimRandom.of(seed, RANDOM_STREAM);
        configClient = BlockingConfigClient.open(Destination.sharded(configServers), TIMEOUT);
        for (String kind : List.of("join", "leave", "move", "migrations", "buckets-moved")) {
            counts.put(kind, 0L);
        }
        thread = new Thread(this::run, "reconfigurations");
        thread.setDaemon(true);
    }

    /**
     * Returns the counters. {@code join}, {@code leave} and {@code move} count the changes of each kind.
     * {@code migrations} counts the changes that moved at least one bucket between two groups (not from or to unassigned). {@code buckets-moved} counts the buckets
     * that these changes moved.
     */
    synchronized Map<String, Long> counts() {
        return new LinkedHashMap<>(counts);
    }

    /** Starts changing the configuration. */
    void start() {
        thread.start();
    }

    /** Starts moving a single bucket now and then. With much data, the groups could not keep up with more. */
    void startRareMoves() {
        hasOnlyRareMoves = true;
        start();
    }

    /** Makes no more changes, and waits until the current one has ended. */
    void stop() throws InterruptedException {
        stopped.countDown();
        thread.join();
    }

    @Override
    public void close() {
        stopped.countDown();
        thread.interrupt();
        configClient.close();
    }

    /**
     * Adds all groups that are not in the configuration. Throws a {@link Violation} if no config server replies.
     * Must not be called between {@link #start} and {@link #stop}.
     */
    void joinAll() {
        queryLatest();
        for (int attempt = 1; !groupsNotJoined().isEmpty(); attempt++) {
            Violation.unless(
                    attempt <= MAX_ATTEMPTS,
                    Property.LIVENESS,
                    () -> "The groups " + groupsNotJoined().keySet() + " have not joined after " + MAX_ATTEMPTS
                            + " Join commands.");
            execute(
                    "join",
                    ConfigCommands.join(groupsNotJoined()),
                    "join " + groupsNotJoined().keySet());
        }
    }

    private void run() {
        try {
            queryLatest();
            while (!stopped.await(pauseMillis(), TimeUnit.MILLISECONDS)) {
                makeRandomChange();
            }
        } catch (Violation e) {
            recorder.reportViolation(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the run is over
        }
    }

    private int pauseMillis() {
        if (hasOnlyRareMoves) {
            return RARE_MOVE_PAUSE_MILLIS;
        } else if (random.chancePermille(NO_PAUSE_PERMILLE)) {
            return 0;
        }
        return random.nextInt(
                MIN_PAUSE_MILLIS, latest.groups().isEmpty() ? MAX_PAUSE_WITHOUT_GROUPS_MILLIS : MAX_PAUSE_MILLIS);
    }

    private void makeRandomChange() {
        List<Long> joined = new ArrayList<>(latest.groups().keySet());
        SortedMap<Long, List<Address>> notJoined = groupsNotJoined();
        if (hasOnlyRareMoves || (joined.size() > 1 && random.chancePermille(MOVE_PERMILLE))) {
            move(joined);
        } else if (joined.isEmpty() || (!notJoined.isEmpty() && random.chancePermille(JOIN_PERMILLE))) {
            join(notJoined);
        } else {
            leave(joined);
        }
    }

    private void join(SortedMap<Long, List<Address>> notJoined) {
        SortedMap<Long, List<Address>> joining = new TreeMap<>(notJoined);
        if (random.chancePermille(600)) {
            long only = new ArrayList<>(notJoined.keySet()).get(random.nextInt(notJoined.size()));
            joining.keySet().retainAll(List.of(only));
        }
        boolean rebalance = latest.groups().isEmpty() || random.chancePermille(800);
        execute(
                "join",
                rebalance ? ConfigCommands.join(joining) : ConfigCommands.joinWithoutRebalance(joining),
                "join " + joining.keySet() + (rebalance ? "" : " without rebalancing"));
    }

    private void leave(List<Long> joined) {
        boolean all = random.chancePermille(100);
        List<Long> leaving = all ? joined : List.of(joined.get(random.nextInt(joined.size())));
        execute("leave", ConfigCommands.leave(leaving), "leave " + leaving);
    }

    private void move(List<Long> joined) {
        int bucket = random.nextInt(latest.buckets().size());
        List<Long> others = joined.stream()
                .filter(gid -> !gid.equals(latest.buckets().get(bucket)))
                .toList();
        long gid = others.get(random.nextInt(others.size()));
        move(bucket, gid);
    }

    /** Tries to move a bucket, and returns whether it has the new owner. Other threads may call it before the start. */
    boolean move(int bucket, long gid) {
        execute("move", ConfigCommands.move(bucket, gid), "move bucket " + bucket + " to group " + gid);
        return ownerOf(bucket) == gid;
    }

    long ownerOf(int bucket) {
        return latest.buckets().get(bucket);
    }

    private SortedMap<Long, List<Address>> groupsNotJoined() {
        SortedMap<Long, List<Address>> notJoined = new TreeMap<>(allGroups);
        notJoined.keySet().removeAll(latest.groups().keySet());
        return notJoined;
    }

    /**
     * Executes a command, then queries the configuration and logs what has changed. If {@code configClient} gives up, the
     * command may still take effect later.
     */
    private void execute(String kind, ConfigCommand command, String description) {
        ConfigResult result = configClient.execute(command);
        if (result instanceof ConfigResult.Refused refused) {
            eventLog.append(description + " was refused: " + refused.message());
        }
        Config before = latest;
        queryLatest();
        if (result instanceof ConfigResult.GaveUp gaveUp) {
            eventLog.append(
                    description + " has no result: " + gaveUp.reason() + "; the latest version is " + latest.version());
        }
        if (latest.version() > before.version()) {
            recordChange(kind, before, description);
        }
    }

    private synchronized void recordChange(String kind, Config before, String description) {
        long moved = 0;
        for (int bucket = 0; bucket < latest.buckets().size(); bucket++) {
            long from = before.buckets().get(bucket);
            long to = latest.buckets().get(bucket);
            if (from != to && from != Config.UNASSIGNED && to != Config.UNASSIGNED) {
                moved++;
            }
        }
        counts.merge(kind, 1L, Long::sum);
        counts.merge("migrations", moved > 0 ? 1L : 0L, Long::sum);
        counts.merge("buckets-moved", moved, Long::sum);
        eventLog.append(description + ": version " + latest.version() + ", "
                + (moved == 1 ? "1 bucket" : moved + " buckets") + " moved");
    }

    private void queryLatest() {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            if (configClient.execute(ConfigCommands.query(ConfigCommands.LATEST)) instanceof ConfigResult.Found found) {
                latest = found.config();
                return;
            }
        }
        throw new Violation(
                Property.LIVENESS,
                "The config servers have not returned the latest configuration in " + MAX_ATTEMPTS + " attempts.");
    }
}
