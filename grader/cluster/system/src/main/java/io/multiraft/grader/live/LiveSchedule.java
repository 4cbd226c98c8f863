// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.multiraft.grader.live.LiveFault.Kind;
import io.multiraft.grader.live.LiveFault.Target;
import io.multiraft.grader.sim.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The fault schedule of a live run, which tests real server processes in real time. It consists of episodes. Each
 * episode waits until all servers have recovered from the previous one, leaves a gap without faults, and then injects
 * its faults. Recovery takes longer on a slow machine, so the duration of a run depends on the machine.
 *
 * @param seed seed from which the schedule was generated
 * @param seconds approximate length
 * @param compactAfterBytes number of bytes of commands after which a server compacts its log; low, so that servers that
 *     have been down need snapshots
 * @param episodes the episodes, in their order
 */
public record LiveSchedule(long seed, int seconds, long compactAfterBytes, List<Episode> episodes) {
    /**
     * A fault, or several that overlap.
     *
     * @param gapMillis length of the fault-free gap with which the episode begins
     * @param faults the faults, whose start times are relative to the end of the gap
     */
    public record Episode(
            @JsonProperty("gapMillis") long gapMillis,
            @JsonProperty("faults") List<LiveFault> faults) {
        public Episode {
            faults = List.copyOf(faults);
        }

        private long totalMillis() {
            return gapMillis
                    + faults.stream().mapToLong(LiveFault::endMillis).max().orElse(0);
        }
    }

    /** Approximate time until a restarted server is ready. */
    private static final long RESTART_MILLIS = 1_000;

    /**
     * In a run shorter than this, all faults and the gaps between them are shortened, so that there is time for one
     * fault of each {@link Kind}.
     */
    private static final double MIN_SECONDS_WITHOUT_SCALING = 25;

    /** Id of the random stream of this class, see {@link SimRandom#of}. */
    private static final long RANDOM_STREAM = 0x4C495645;

    /** A mistake with a directory restarts a whole group twice, for which a shorter run has no time. */
    private static final int MIN_SECONDS_WITH_MISTAKES = 15;

    /** A run has one mistake of each kind, and another one in each period of this length. */
    private static final int SECONDS_PER_MISTAKE = 40;

    /** A run with mistakes has a transfer and a replacement, and another pair in each period of this length. */
    private static final int SECONDS_PER_GROUP_CHANGE = 20;

    /** Each new server needs a link to every other one from the beginning of the run. */
    private static final int MAX_REPLACEMENTS = 6;

    private static final int OVERLAP_PERMILLE = 300;

    /** How often another fault hits a group while it changes its leader or its members. */
    private static final int DISTURBED_CHANGE_PERMILLE = 600;

    /**
     * The compaction threshold is between 256 bytes and 4 KiB. The log is kept eight times as long for a server that is
     * down, and clients soon write more than that.
     */
    private static final int MIN_COMPACT_BYTES_LOG2 = 8;

    private static final int MAX_COMPACT_BYTES_LOG2 = 12;

    /** A short fault then causes no snapshot, which takes long with much data. */
    private static final long COMPACT_BYTES_WITH_BULK_DATA = 256 << 10;

    /** The targets to choose from for each kind. Those that are listed several times are more likely. */
    private static final Map<Kind, List<Target>> TARGETS = new EnumMap<>(Map.of(
            Kind.KILL,
                    List.of(
                            Target.LEADER,
                            Target.EVERYBODY,
                            Target.FOLLOWER,
                            Target.LEADER,
                            Target.MAJORITY,
                            Target.EVERYBODY),
            Kind.PAUSE, List.of(Target.LEADER, Target.FOLLOWER, Target.MAJORITY),
            Kind.CUT, List.of(Target.LEADER, Target.LEADER, Target.FOLLOWER),
            Kind.CUT_ONE_WAY, List.of(Target.LEADER, Target.FOLLOWER),
            Kind.CUT_FROM_CLIENTS, List.of(Target.LEADER, Target.LEADER, Target.FOLLOWER),
            Kind.SLOW, List.of(Target.LEADER, Target.FOLLOWER)));

    /**
     * A schedule begins with one fault of every kind. The kinds of later faults are drawn from this list. Kinds that
     * are listed several times are more likely.
     */
    private static final List<Kind> LATER_KINDS = List.of(
            Kind.KILL, Kind.KILL, Kind.KILL, Kind.CUT, Kind.CUT, Kind.PAUSE, Kind.CUT_ONE_WAY, Kind.SLOW, Kind.PAUSE);

    public LiveSchedule {
        episodes = List.copyOf(episodes);
    }

    /**
     * Generates a schedule: first each kind of fault once, then random ones. Mistakes with directories, transfers and
     * replacements come in between.
     *
     * @param seconds approximate length; the schedule is longer if this is not enough for one fault of each kind
     * @param groups number of groups of servers
     */
    public static LiveSchedule generate(long seed, int seconds, int groups) {
        SimRandom random = SimRandom.of(seed, RANDOM_STREAM);
        double scale = Math.min(1, seconds / MIN_SECONDS_WITHOUT_SCALING);
        List<Kind> firstRound = new ArrayList<>(TARGETS.keySet());
        Collections.shuffle(firstRound, random);
        List<Episode> episodes = new ArrayList<>();
        long millis = 0;
        while (episodes.size() < firstRound.size() || millis < seconds * 1_000L) {
            boolean isFirstRound = episodes.size() < firstRound.size();
            Kind kind = isFirstRound
                    ? firstRound.get(episodes.size())
                    : LATER_KINDS.get(random.nextInt(LATER_KINDS.size()));
            List<LiveFault> faults = new ArrayList<>(List.of(randomFault(kind, 0, scale, groups, random)));
            if (!isFirstRound && random.chancePermille(OVERLAP_PERMILLE)) {
                long startMillis = random.nextLong(faults.get(0).durationMillis());
                faults.add(randomFault(
                        LATER_KINDS.get(random.nextInt(LATER_KINDS.size())), startMillis, scale, groups, random));
            }
            Episode episode = new Episode(scaled(random.nextLong(300, 1_500), scale), faults);
            episodes.add(episode);
            millis += episode.totalMillis()
                    + (faults.stream().anyMatch(each -> each.kind() == Kind.KILL) ? RESTART_MILLIS : 0);
        }
        long compactAfterBytes = 1L << random.nextInt(MIN_COMPACT_BYTES_LOG2, MAX_COMPACT_BYTES_LOG2 + 1);
        int mistakes = seconds < MIN_SECONDS_WITH_MISTAKES ? 0 : 2 + seconds / SECONDS_PER_MISTAKE;
        for (int i = 0; i < mistakes; i++) {
            Episode mistake = randomMistake(i % 2 == 0 ? Kind.WIPE : Kind.SWAP, groups, random);
            episodes.add(random.nextInt(episodes.size()), mistake);
        }
        int changes = mistakes == 0 ? 0 : 1 + seconds / SECONDS_PER_GROUP_CHANGE;
        for (int i = 0; i < changes + Math.min(changes, MAX_REPLACEMENTS); i++) {
            Episode change = randomGroupChange(i < changes ? Kind.TRANSFER : Kind.REPLACE, scale, groups, random);
            episodes.add(random.nextInt(episodes.size()), change);
        }
        return new LiveSchedule(seed, seconds, compactAfterBytes, episodes);
    }

    private static Episode randomGroupChange(Kind kind, double scale, int groups, SimRandom random) {
        int group = random.nextInt(groups);
        Target target = kind == Kind.REPLACE && random.chancePermille(500) ? Target.LEADER : Target.FOLLOWER;
        List<LiveFault> faults =
                new ArrayList<>(List.of(new LiveFault(group, kind, target, random.nextInt(1_000_000), 0, 0)));
        if (random.chancePermille(DISTURBED_CHANGE_PERMILLE)) {
            Kind other = LATER_KINDS.get(random.nextInt(LATER_KINDS.size()));
            long startMillis = random.nextLong(kind == Kind.REPLACE ? 1_500 : 100);
            faults.add(randomFault(other, startMillis, scale, 1, random).inGroup(group));
        }
        return new Episode(random.nextLong(300, 1_500), faults);
    }

    /** How many members of the group with this index are replaced. */
    int replacementsIn(int group) {
        return (int) episodes.stream()
                .flatMap(episode -> episode.faults().stream())
                .filter(fault -> fault.kind() == Kind.REPLACE && fault.group() == group)
                .count();
    }

    private static Episode randomMistake(Kind kind, int groups, SimRandom random) {
        LiveFault fault = new LiveFault(
                random.nextInt(groups),
                kind,
                Target.EVERYBODY,
                random.nextInt(1_000_000),
                0,
                random.nextLong(800, 2_000));
        return new Episode(random.nextLong(300, 1_500), List.of(fault));
    }

    /** A copy for a run with {@link BulkData}. */
    LiveSchedule forBulkData() {
        return new LiveSchedule(seed, seconds, COMPACT_BYTES_WITH_BULK_DATA, episodes);
    }

    /** A copy without the faults of one kind. */
    LiveSchedule without(Kind kind) {
        List<Episode> remaining = episodes.stream()
                .map(episode -> new Episode(
                        episode.gapMillis(),
                        episode.faults().stream()
                                .filter(fault -> fault.kind() != kind)
                                .toList()))
                .filter(episode -> !episode.faults().isEmpty())
                .toList();
        return new LiveSchedule(seed, seconds, compactAfterBytes, remaining);
    }

    private static LiveFault randomFault(Kind kind, long startMillis, double scale, int groups, SimRandom random) {
        List<Target> targets = TARGETS.get(kind);
        long millis = kind == Kind.KILL ? random.nextLong(50, 1_500) : random.nextLong(800, 3_500);
        Target target = targets.get(random.nextInt(targets.size()));
        int group = groups == 1 ? 0 : random.nextInt(groups);
        return new LiveFault(group, kind, target, random.nextInt(1_000_000), startMillis, scaled(millis, scale));
    }

    private static long scaled(long millis, double scale) {
        return (long) (millis * scale);
    }
}
