// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.cluster.CommandLines;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Answers the two requests of the page: for the view of the cluster, and for an action. When no page has asked for a
 * while, it stops the load and all measurements. Thread-safe.
 */
final class PageBackend {
    private static final long IDLE_SECONDS = 30;
    private static final long CLOSE_SECONDS = 5;

    /** A visible page asks for the view more often than this. */
    private static final long FAREWELL_MILLIS = 600;

    private final RunningCluster cluster;
    private final Conditions conditions;
    private final Observations observations;
    private final CommandLines commands;
    private final Text farewell;
    private final ConfigVersions configs;
    private final CheckedLoad load;
    private final ClusterWatcher watcher;
    private final KeyActions keyActions;
    private final ServerActions serverActions;
    private final GroupActions groupActions;
    private final ActionLog log = new ActionLog();
    private final Handovers handovers = new Handovers();
    private final CompletableFuture<Void> stopWasSeen = new CompletableFuture<>();
    private CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
    private volatile boolean isStopping;

    /** Replaces the view while the servers are being stopped, because they would seem to crash one by one. */
    record Farewell(boolean stopped, String message, ActionLog.View actions) {}

    PageBackend(
            RunningCluster cluster,
            Conditions conditions,
            Observations observations,
            Clients clients,
            CommandLines commands,
            String restartCommand) {
        this.cluster = cluster;
        this.conditions = conditions;
        this.observations = observations;
        this.commands = commands;
        this.farewell = Text.of("clusterpage.stopped", restartCommand);
        this.configs = new ConfigVersions(clients);
        this.load = new CheckedLoad(clients::openKvClients, cluster.folder());
        this.watcher = new ClusterWatcher(cluster, conditions, observations, configs);
        Obstacles obstacles = new Obstacles(watcher, configs, observations);
        this.keyActions = new KeyActions(cluster, clients, observations, obstacles, commands);
        this.serverActions = new ServerActions(cluster, conditions, observations, obstacles, commands);
        this.groupActions = new GroupActions(cluster, clients, configs, obstacles, commands);
    }

    ActionRequests requests() {
        return new ActionRequests(log, action -> action.title(observations::withNames), this::perform);
    }

    /** A {@link ClusterView} or a {@link Farewell}. */
    Object view() {
        restartIdleTimer();
        ClusterView view = isStopping ? null : collectView();
        if (isStopping) {
            stopWasSeen.complete(null);
            return new Farewell(/* stopped= */ true, farewell.shown(), log.view());
        }
        return view;
    }

    private ClusterView collectView() {
        ActionLog.View actions = log.view(); // first, so that the view has the effects of all actions that are done
        ClusterWatcher.Groups groups = watcher.groups();
        return new ClusterView(
                groups.config(),
                groups.others(),
                cluster.layout().nextGid(configs.latest()),
                configs.view(),
                findHandovers(),
                log.lastRoute()
                        .flatMap(route -> leaderFor(route.bucket(), groups))
                        .orElse(null),
                actions,
                observations.meter().read(System.nanoTime()),
                observations.events().view(),
                load.counts(),
                conditions.slowdown());
    }

    private List<Handovers.Handover> findHandovers() {
        synchronized (handovers) {
            return handovers.view(configs.all(), watcher::bucketsOf, System.nanoTime());
        }
    }

    private Optional<String> leaderFor(Integer bucket, ClusterWatcher.Groups groups) {
        Optional<ClusterView.Group> owner = bucket == null
                ? groups.others().stream().findFirst()
                : configs.latest()
                        .flatMap(config -> groups.find(config.buckets().get(bucket)));
        return owner.flatMap(ClusterView.Group::findLeader).map(ClusterView.Member::address);
    }

    private synchronized void restartIdleTimer() {
        idle.complete(false);
        idle = new CompletableFuture<Boolean>().completeOnTimeout(true, IDLE_SECONDS, TimeUnit.SECONDS);
        CompletableFuture<?> _ = idle.thenAccept(isIdle -> {
            if (isIdle) {
                if (load.explainStop(Text.of("clusterpage.no-page-visible", IDLE_SECONDS))) {
                    Text reason =
                            Text.of("clusterpage.ui.load-failed", load.counts().failure());
                    log.add("", ActionResult.done(Text.sentences(reason, stopLoad())));
                }
                configs.pause();
                observations.meter().turnOff();
            }
        });
    }

    /** Returns when the action has its result. */
    private ActionResult perform(Action action) {
        if (isStopping) {
            return ActionResult.failed(farewell);
        }
        restartIdleTimer();
        try {
            return dispatch(action);
        } catch (CannotRunException e) {
            return ActionResult.failed(Text.verbatim(observations.withNames(e.getMessage())));
        } catch (ImplementationException e) {
            return ActionResult.failed(e.text());
        }
    }

    private ActionResult dispatch(Action action) {
        return switch (action) {
            case Action.Put put -> {
                ActionResult result = keyActions.put(put.key(), put.value());
                watcher.keysHaveChanged();
                yield result;
            }
            case Action.Get get -> keyActions.get(get.key());
            case Action.SetLoad setLoad -> setLoad(setLoad.running());
            case Action.SetSpeed setSpeed -> setSpeed(setSpeed.slowdown());
            case Action.OnServer onServer -> serverActions.perform(onServer);
            case Action.OnGroups onGroups -> groupActions.perform(onGroups);
        };
    }

    private ActionResult setLoad(boolean running) {
        if (!running) {
            return ActionResult.done(Text.sentences(Text.of("clusterpage.load-stopped"), stopLoad()));
        }
        return ActionResult.done(Text.of("clusterpage.load-started", load.start()))
                .withCommand(commands.forCluster("bench", "mixed"));
    }

    /** Returns what the load has found, which the next one would otherwise replace on the page. */
    private Text stopLoad() {
        CompletableFuture<?> _ = load.stop().thenRun(watcher::keysHaveChanged);
        CheckedLoad.Counts counts = load.counts();
        return Text.of("clusterpage.load-result", counts.checked(), counts.lost());
    }

    /** Gives the load a few seconds to delete its keys, and tells the page. To be called before the servers stop. */
    void close() {
        isStopping = true;
        CompletableFuture<?> told =
                stopWasSeen.copy().completeOnTimeout(null, hasPage() ? FAREWELL_MILLIS : 0, TimeUnit.MILLISECONDS);
        conditions.setSlowdown(1);
        load.stop().completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS).join();
        told.join();
    }

    private synchronized boolean hasPage() {
        return !idle.isDone();
    }

    private ActionResult setSpeed(int slowdown) {
        if (!Conditions.SLOWDOWNS.contains(slowdown)) {
            return ActionResult.failed(Text.of("clusterpage.unknown-speed", Text.list(Conditions.SLOWDOWNS)));
        }
        conditions.setSlowdown(slowdown);
        Text effect = slowdown == 1 ? Text.of("clusterpage.normal-speed") : Text.of("clusterpage.slowed", slowdown);
        observations.events().addAction(effect);
        return ActionResult.done(effect);
    }
}
