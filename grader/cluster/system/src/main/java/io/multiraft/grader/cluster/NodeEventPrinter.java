// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.multiraft.config.WrongNumberOfBucketsException;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.load.CodeUnderTest;
import io.multiraft.grader.load.TodoTexts;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.host.HostListener;
import io.multiraft.host.membership.RefusedException;
import io.multiraft.host.storage.DataDirectoryException;
import io.multiraft.host.storage.DiskFullException;
import io.multiraft.host.transport.Channels;
import io.multiraft.node.Address;
import io.multiraft.node.TodoException;
import io.multiraft.node.TraceEvent;
import io.multiraft.raft.RaftEvent;
import io.multiraft.txn.layer.TxnStore;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Prints a line for each important event of a node. */
class NodeEventPrinter implements HostListener {
    /** Attempts to connect are repeated several times a second, so not each failure gets a line. */
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final String name;
    private final boolean printsTrace;
    private final Consumer<String> out;
    private final Consumer<String> err;
    private final Cache<String, Boolean> recentFailures =
            CacheBuilder.newBuilder().expireAfterWrite(REPORT_INTERVAL).build();
    private Class<?> lastDescribedType = Void.class;

    /**
     * Creates a printer for the events of the node {@code name}.
     *
     * @param printsTrace whether to print all trace events, not only changes of the role and installed snapshots
     */
    NodeEventPrinter(String name, boolean printsTrace, Consumer<String> out, Consumer<String> err) {
        this.name = name;
        this.printsTrace = printsTrace;
        this.out = out;
        this.err = err;
    }

    @Override
    public void traceEmitted(Address node, long nowMicros, TraceEvent event) {
        Optional<String> text = printsTrace ? Optional.of(event.toString()) : describeUnlessRepeated(event);
        text.ifPresent(this::print);
    }

    /** That a peer is not running is usual, for example while a group starts. So only a trace shows it. */
    @Override
    public void connectFailed(Address node, Address peer, Throwable cause) {
        if (printsTrace || !Channels.isNotListening(cause)) {
            String description = Text.format("cluster.cannot-connect", peer, Channels.describe(cause));
            if (recentFailures.asMap().putIfAbsent(description, true) == null) {
                print(description);
            }
        }
    }

    private void print(String description) {
        out.accept(
                LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + name + " " + description);
    }

    /**
     * Describes an event; empty if it is not important, or if the last important event had the same type. Repetitions
     * are left out because a candidate without a majority would print a line for each of its elections.
     */
    private Optional<String> describeUnlessRepeated(TraceEvent event) {
        Optional<String> text = describe(event);
        boolean repeated = text.isPresent() && event.getClass() == lastDescribedType;
        lastDescribedType = text.isPresent() ? event.getClass() : lastDescribedType;
        return repeated ? Optional.empty() : text;
    }

    private static Optional<String> describe(TraceEvent event) {
        return switch (event) {
            case RaftEvent.BecameLeader leader -> Optional.of(Text.format("cluster.leads", leader.term()));
            case RaftEvent.BecameFollower follower -> {
                // the code of the lab gives its reason in English
                String reason = Language.current() == Language.ENGLISH ? ": " + follower.reason() : "";
                yield Optional.of(Text.format("cluster.follows", follower.term(), reason));
            }
            case RaftEvent.BecameCandidate candidate ->
                Optional.of(Text.format("cluster.is-candidate", candidate.term()));
            case RaftEvent.InstalledSnapshot snapshot ->
                Optional.of(Text.format("cluster.installed-snapshot", snapshot.lastIncludedIndex()));
            default -> Optional.empty();
        };
    }

    @Override
    public void nodeFailed(Address node, String during, Throwable cause) {
        if (cause instanceof TodoException todo) {
            boolean isInTransaction = Stream.of(todo.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals(TxnStore.class.getName()))
                    && LabStep.isOptional(todo.step());
            err.accept(
                    isInTransaction
                            ? Text.format("cluster.log-has-transactions", name, todo.step())
                            : Text.format(
                                    "cluster.needs-unwritten-code",
                                    name,
                                    during,
                                    TodoTexts.ofMessage(todo.getMessage())));
            return;
        }
        if (cause instanceof RefusedException) {
            err.accept(Text.format("cluster.server-refused", name, cause.getMessage()));
            return;
        }
        boolean isOfDisk =
                cause.getCause() instanceof DiskFullException || cause.getCause() instanceof DataDirectoryException;
        if (isOfDisk || cause instanceof WrongNumberOfBucketsException) {
            err.accept(Text.format("cluster.server-stopped", name, (isOfDisk ? cause.getCause() : cause).getMessage()));
            return;
        }
        err.accept(Text.format(
                "cluster.server-failed", name, during, cause, CodeUnderTest.place(List.of(cause.getStackTrace()))));
    }
}
