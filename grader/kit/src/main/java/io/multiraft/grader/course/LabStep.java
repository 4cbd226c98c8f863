// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.course;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A step of a lab. Each step is written and graded separately.
 *
 * @param name for example {@code 1A}
 * @param title what students write in this step
 * @param handout section of the handout about this step
 */
public record LabStep(String name, String title, String handout) {

    /** All steps, in the order in which students do them. */
    public static final List<LabStep> ALL = List.of(
            new LabStep("1A", "leader election", "docs/lab1-raft.md#1a-leader-election"),
            new LabStep("1B", "log replication", "docs/lab1-raft.md#1b-log-replication"),
            new LabStep("1C", "persistence", "docs/lab1-raft.md#1c-persistence"),
            new LabStep("1D", "log compaction", "docs/lab1-raft.md#1d-log-compaction"),
            new LabStep("2A", "operations through the log", "docs/lab2-kv.md#2a-operations-through-the-log"),
            new LabStep("2B", "exactly once", "docs/lab2-kv.md#2b-exactly-once"),
            new LabStep("2C", "snapshots", "docs/lab2-kv.md#2c-snapshots"),
            new LabStep("2D", "reads without the log", "docs/lab2-kv.md#2d-reads-without-the-log"),
            new LabStep("3A", "rebalancing", "docs/lab3-configserver.md#3a-rebalancing"),
            new LabStep("3B", "the replicated service", "docs/lab3-configserver.md#3b-the-replicated-service"),
            new LabStep("3C", "history and restart", "docs/lab3-configserver.md#3c-history-and-restart"),
            new LabStep("4A", "buckets and routing", "docs/lab4-shardkv.md#4a-buckets-and-routing"),
            new LabStep("4B", "migration", "docs/lab4-shardkv.md#4b-migration"),
            new LabStep("4C", "availability", "docs/lab4-shardkv.md#4c-availability"),
            new LabStep("4D", "garbage collection", "docs/lab4-shardkv.md#4d-garbage-collection"));

    /**
     * The step with this name; upper and lower case are equivalent.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static LabStep named(String name) {
        return ALL.stream()
                .filter(step -> step.name.equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there is no step " + name + "; the steps are 1A, 1B, … to 4D"));
    }

    /**
     * The next step; empty if there is none, or if its handout is not in the repository {@code home}. A repository for
     * students may leave out the later labs.
     */
    public Optional<LabStep> next(Path home) {
        return ALL.stream()
                .skip(ALL.indexOf(this) + 1L)
                .findFirst()
                .filter(step -> Files.exists(home.resolve(step.handout.replaceAll("#.*", ""))));
    }

    /** The lab that the step belongs to, for example {@code lab1}. */
    public String lab() {
        return "lab" + name.charAt(0);
    }
}
