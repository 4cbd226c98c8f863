// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.diagnosis;

import static io.multiraft.shard.rpc.BucketStatus.FROZEN;
import static io.multiraft.shard.rpc.BucketStatus.PULLING;
import static io.multiraft.shard.rpc.BucketStatus.SERVING;

import io.multiraft.grader.check.Diagnosis.Action;
import io.multiraft.grader.diagnosis.ConfigHistory.Transfer;
import io.multiraft.grader.diagnosis.Suspicions.Harm;
import io.multiraft.grader.text.Text;
import io.multiraft.shard.group.Handover;
import io.multiraft.shard.rpc.BucketStatus;
import java.util.Optional;

/**
 * Compares the status of each bucket with what the configurations and the chunks demand.
 *
 * @param isLoaded whether the server has just restarted or installed a snapshot
 */
record StatusChecks(RunFacts run, Suspicions suspicions, ServerView before, boolean isLoaded) {

    /** Checks a server whose status has changed. */
    void check(ServerView view) {
        for (int bucket = 0; bucket < run.configs.bucketCount(); bucket++) {
            if (run.configs.owner(view.version(), bucket) == view.gid()) {
                checkOwned(view, bucket);
            } else {
                checkForeign(view, bucket);
            }
        }
    }

    private void checkOwned(ServerView view, int bucket) {
        BucketStatus status = view.status(bucket);
        Transfer transfer = run.configs.transferTo(view, bucket).orElse(null);
        if (transfer == null) {
            if (status != SERVING) {
                boolean isFirst = view.version() == 1 && status != PULLING;
                suspect(
                        view,
                        bucket,
                        SERVING,
                        Text.of("diagnosis.no-other-owner")
                                .breaking(hasLost(view, bucket) ? "4B.16" : isFirst ? "4A.5" : "4B.4"));
            }
        } else if (status == SERVING
                && (run.installed.contains(transfer.handover())
                        || run.receivedChunks.isComplete(transfer.handover()))) {
            run.installed.add(transfer.handover());
        } else if (run.configs
                .lastLoss(view, bucket)
                .filter(loss -> loss.version() > transfer.gainVersion())
                .isPresent()) {
            suspect(view, bucket, SERVING, Text.of("diagnosis.no-other-owner").breaking("4B.16"));
        } else if (status != PULLING && run.receivedChunks.isComplete(transfer.handover())) {
            suspect(view, bucket, SERVING, Text.of("diagnosis.all-arrived", transfer.fromGid()));
        } else if (status != PULLING) {
            suspect(
                    view,
                    bucket,
                    PULLING,
                    Text.of("diagnosis.not-all-arrived", transfer.fromGid(), transfer.version())
                            .breaking(ruleOfWaiting(view, transfer)));
        }
    }

    /** The rule that a group breaks if it does not wait for the rest of {@code transfer}. */
    private String ruleOfWaiting(ServerView view, Transfer transfer) {
        boolean hasChunk = !run.receivedChunks.of(transfer.handover()).isEmpty();
        if (hasChunk || (before.status(transfer.bucket()) == PULLING && before.version() >= transfer.gainVersion())) {
            boolean hasOtherChunk = run.configs
                    .transfersOf(transfer.bucket())
                    .anyMatch(other -> other.toGid() == view.gid() && other.version() < transfer.version());
            return !hasChunk && hasOtherChunk ? "4B.10" : "4B.12";
        } else if (transfer.version() == transfer.gainVersion()) {
            return "4B.4";
        }
        return before.status(transfer.bucket()) == FROZEN ? "4B.16" : "4B.17";
    }

    private boolean hasLost(ServerView view, int bucket) {
        return run.configs.lastLoss(view, bucket).isPresent();
    }

    private void checkForeign(ServerView view, int bucket) {
        BucketStatus status = view.status(bucket);
        Optional<Handover> copy = run.configs.lastLoss(view, bucket).filter(run::isCopyNeeded);
        if (status == SERVING || status == PULLING) {
            String ruleOfAdoption = hasLost(view, bucket) ? "4B.3" : "4A.5";
            suspicions.add(
                    bucket,
                    Harm.ANY,
                    Action.WRITING,
                    Text.of("diagnosis.not-owned", view.server(), bucket, status, view.version())
                            .breaking(isLoaded ? "4A.9" : ruleOfAdoption));
        } else if (status != FROZEN && copy.isPresent()) {
            suspect(view, bucket, FROZEN, run.explainCopy(view, copy.get()));
        }
    }

    private void suspect(ServerView view, int bucket, BucketStatus expected, Text reason) {
        suspicions.add(
                bucket,
                Harm.ANY,
                Action.WRITING,
                Text.of(
                        "diagnosis.wrong-status",
                        view.server(),
                        bucket,
                        view.status(bucket),
                        expected,
                        view.version(),
                        reason));
    }
}
