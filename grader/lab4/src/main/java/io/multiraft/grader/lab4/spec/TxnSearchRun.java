// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab4.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab4.spec.TxnSearch.Action;
import io.multiraft.grader.lab4.spec.TxnSearch.Disturbance;
import io.multiraft.grader.lab4.spec.TxnSender.Exchange;
import io.multiraft.grader.lab4.spec.TxnStep.Mishap;
import io.multiraft.grader.sim.DiskModel;
import io.multiraft.grader.sim.NetworkModel;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.text.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One run of a {@link TxnSearch}. Unless its plan says otherwise, each turn delivers one request, and the sender that has
 * begun last goes first. If no request waits, time passes and records are recovered. Requests that are held back arrive
 * only after that, when the buckets have forgotten as much as they ever will.
 */
final class TxnSearchRun extends TxnExecution<Disturbance> {
    /** A turn is far shorter than the pause of a client that meets a lock, so waiting takes few turns. */
    private static final long TURN_MICROS = 100;

    /** Each message and each disk sync takes so long, so a request and its reply fit into a turn. */
    private static final int DELAY_MICROS = 10;

    private static final NetworkModel NETWORK = new NetworkModel(DELAY_MICROS, DELAY_MICROS, 0, 0, 0, 0);
    private static final DiskModel DISK = new DiskModel(DELAY_MICROS, DELAY_MICROS);
    private static final int NO_TARGET = 0;

    private final TxnSearch search;
    private final List<Exchange> pending = new ArrayList<>();
    private final List<Exchange> held = new ArrayList<>();

    /** The held requests whose senders still wait for a reply. */
    private final List<Exchange> awaited = new ArrayList<>();

    /** The last one goes first. */
    private final List<TxnSender> order = new ArrayList<>();

    /** The buckets that have handled a request since their start. A restart of another one would change nothing. */
    private final BitSet used = new BitSet();

    private final List<Disturbance> laterDisturbances = new ArrayList<>();

    /** The client of the second transaction, unless that has begun early. */
    private Optional<TxnSender> undisturbed = Optional.empty();

    private boolean hasSecondBegun;
    private boolean hasTimePassed;
    private int lastRecovered;

    TxnSearchRun(TxnSearch search) {
        super(new Simulation(search.seed(), NETWORK, DISK), search.code(), search.profile(), TxnProfile.BUCKETS);
        this.search = search;
    }

    /** What could have happened after the last disturbance of the plan. */
    List<Disturbance> laterDisturbances() {
        return laterDisturbances;
    }

    @Override
    void perform(List<Disturbance> plan) {
        buckets.setInterceptor(Optional.of(pending::add));
        buckets.setGiveUpTime(Duration.ZERO);
        calls.begin(search.first(), Mishap.NONE, /* limitBytes= */ 0, this::record);
        run(TURN_MICROS);
        for (int turn = 0; turn < TxnSearch.MAX_TURNS && !isOver(); turn++) {
            List<Disturbance> possible = disturbancesIn(turn);
            laterDisturbances.addAll(possible);
            Optional<Disturbance> planned =
                    possible.stream().filter(plan::contains).findFirst();
            if (planned.isPresent()) {
                follow(planned.get());
            } else {
                proceed();
            }
            run(TURN_MICROS);
        }
        buckets.setInterceptor(Optional.empty());
        List.copyOf(held).forEach(this::release);
        List.copyOf(pending).forEach(this::deliver);
        pass(STEP_MICROS);
    }

    @Override
    void audit(List<ByteString> keys) {} // the second transaction takes its place

    private boolean isOver() {
        return hasSecondBegun
                && pending.isEmpty()
                && held.isEmpty()
                && calls.waitingCount() == 0
                && buckets.numbers().noneMatch(this::isRecoverable);
    }

    /** The oldest request that can be delivered, of the sender that goes first. */
    private Optional<Exchange> next() {
        return pending.stream()
                .filter(request -> !mustWait(request))
                .max(Comparator.comparingInt(request -> order.lastIndexOf(request.sender)));
    }

    /** As in the real system, the requests of a sender to one bucket keep their order until the sender gives up. */
    private boolean mustWait(Exchange request) {
        return awaited.stream()
                .anyMatch(earlier -> earlier.sender == request.sender && earlier.bucket == request.bucket);
    }

    private boolean isRecoverable(int bucket) {
        return profile.hasRecovery() && !buckets.records(bucket).isEmpty();
    }

    private List<Disturbance> disturbancesIn(int turn) {
        List<Disturbance> possible = new ArrayList<>();
        if (!hasSecondBegun && turn > 0) {
            possible.add(new Disturbance(turn, Action.BEGIN_SECOND, NO_TARGET));
        }
        for (int position = 0; position < held.size(); position++) {
            possible.add(new Disturbance(turn, Action.RELEASE, position));
        }
        Optional<Exchange> request = next();
        if (request.isPresent() && undisturbed.equals(Optional.of(request.get().sender))) {
            return possible;
        }
        for (int bucket = 0; bucket < buckets.count; bucket++) {
            if (isRecoverable(bucket)) {
                possible.add(new Disturbance(turn, Action.RECOVER, bucket));
            }
        }
        if (request.isPresent()) {
            for (Action action : actionsOn(request.get())) {
                possible.add(new Disturbance(turn, action, NO_TARGET));
            }
        }
        return possible;
    }

    /** What can happen instead of the delivery of {@code request}. */
    private List<Action> actionsOn(Exchange request) {
        List<Action> actions = new ArrayList<>(List.of(Action.HOLD));
        if (used.get(request.bucket)) {
            actions.add(Action.RESTART_RECEIVER);
        }
        if (profile.hasRecovery()) {
            actions.addAll(
                    List.of(Action.RESTART_SENDER, Action.LOSE_REQUEST, Action.LOSE_REPLY, Action.HOLD_BEYOND_TIMEOUT));
        }
        return actions;
    }

    // ---- without a disturbance ------------------------------------------------------------------------------------

    private void proceed() {
        Optional<Exchange> request = next();
        if (request.isEmpty() && !hasSecondBegun) {
            hasSecondBegun = true;
            optionally("second", () -> undisturbed = Optional.of(beginSecond()));
            return;
        } else if (request.isEmpty() && !hasTimePassed) {
            hasTimePassed = true;
            pass(RECOVERY_MICROS);
            request = next();
        }
        if (request.isPresent()) {
            deliver(request.get());
        } else {
            recoverOrRelease();
        }
    }

    /** The buckets take turns in descending order, because the recovery of the primary would finish all others. */
    private void recoverOrRelease() {
        hasTimePassed = false;
        for (int distance = 1; distance <= buckets.count; distance++) {
            int bucket = Math.floorMod(lastRecovered - distance, buckets.count);
            if (isRecoverable(bucket) && !awaitsHeldRequest(buckets.leaderOf(bucket))) {
                recover(bucket);
                return;
            }
        }
        if (!held.isEmpty()) {
            release(held.get(0));
        }
    }

    private boolean awaitsHeldRequest(TxnSender sender) {
        return awaited.stream().anyMatch(request -> request.sender == sender);
    }

    private TxnSender beginSecond() {
        updateStory();
        hasSecondBegun = true;
        TxnSender client = calls.begin(search.second(), Mishap.NONE, /* limitBytes= */ 0, this::record);
        order.add(client);
        return client;
    }

    private void deliver(Exchange request) {
        if (senders().anyMatch(other -> other != request.sender && other.hasNewEvents())) {
            updateStory();
        }
        pending.remove(request);
        used.set(request.bucket);
        request.sender.node.run(request::deliver);
    }

    private void recover(int bucket) {
        updateStory();
        lastRecovered = bucket;
        order.add(buckets.leaderOf(bucket));
        recover(bucket, buckets.records(bucket), /* isNew= */ true, Mishap.NONE);
    }

    private void release(Exchange request) {
        updateStory();
        record(Text.of("txn.search.arrives", request.name()));
        held.remove(request);
        used.set(request.bucket);
        order.add(request.sender);
        boolean isAwaited = awaited.remove(request);
        request.sender.node.run(isAwaited ? request::deliver : request::deliverLate);
    }

    // ---- with a disturbance ---------------------------------------------------------------------------------------

    private void follow(Disturbance disturbance) {
        laterDisturbances.clear();
        updateStory();
        switch (disturbance.action()) {
            case BEGIN_SECOND -> beginSecond();
            case RELEASE -> release(held.get(disturbance.target()));
            case RECOVER -> recover(disturbance.target());
            case RESTART_SENDER -> crash(next().orElseThrow().sender);
            case RESTART_RECEIVER -> crash(buckets.leaderOf(next().orElseThrow().bucket));
            case HOLD -> {
                Exchange request = take("txn.search.held");
                held.add(request);
                awaited.add(request);
            }
            case LOSE_REQUEST -> giveUp(take("txn.search.lost"));
            case LOSE_REPLY -> {
                Exchange request = take("txn.search.unanswered");
                used.set(request.bucket);
                request.sender.node.run(() -> request.call(reply -> request.giveUp()));
            }
            case HOLD_BEYOND_TIMEOUT -> {
                Exchange request = take("txn.search.held");
                held.add(request);
                giveUp(request);
            }
        }
    }

    private Exchange take(String sentence) {
        Exchange request = next().orElseThrow();
        pending.remove(request);
        record(Text.of(sentence, request.name()));
        return request;
    }

    private static void giveUp(Exchange request) {
        request.sender.node.run(request::giveUp);
    }

    private void crash(TxnSender sender) {
        pending.removeIf(request -> request.sender == sender);
        awaited.removeIf(request -> request.sender == sender);
        if (buckets.leaders().contains(sender)) {
            used.clear(buckets.leaders().indexOf(sender));
            restart(sender);
        } else {
            record(Text.of("txn.search.crashes", sender.node.address()));
            sender.restartClient();
        }
    }
}
