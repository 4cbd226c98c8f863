// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.CannotRunException;
import io.multiraft.grader.load.ImplementationException;
import io.multiraft.grader.text.Text;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Answers the two requests of the page: for the view of the cluster, and for an action. When no page has asked for a
 * while, it stops the load and all measurements. Thread-safe.
 */
final class PageBackend {
    private static final long IDLE_SECONDS = 30;
    private static final long CLOSE_SECONDS = 5;

    private final Conditions conditions;
    private final Observations observations;
    private final CommandLines commands;
    private final ConfigVersions configs;
    private final CheckedLoad load;
    private final ClusterWatcher watcher;
    private final KeyActions keyActions;
    private final ServerActions serverActions;
    private final GroupActions groupActions;
    private CompletableFuture<Boolean> idle = new CompletableFuture<>();

    PageBackend(
            RunningCluster cluster,
            Conditions conditions,
            Observations observations,
            Clients clients,
            CommandLines commands) {
        this.conditions = conditions;
        this.observations = observations;
        this.commands = commands;
        this.configs = new ConfigVersions(clients);
        this.load = new CheckedLoad(clients::openKvClients);
        this.watcher = new ClusterWatcher(cluster, conditions, observations, configs);
        this.keyActions = new KeyActions(cluster, clients, observations, commands);
        this.serverActions = new ServerActions(cluster, conditions, observations, commands);
        this.groupActions = new GroupActions(cluster, clients, configs, commands);
    }

    ClusterView view() {
        restartIdleTimer();
        return watcher.view(load.counts());
    }

    private synchronized void restartIdleTimer() {
        idle.complete(false);
        idle = new CompletableFuture<Boolean>().completeOnTimeout(true, IDLE_SECONDS, TimeUnit.SECONDS);
        CompletableFuture<?> unused = idle.thenAccept(isIdle -> {
            if (isIdle) {
                stopLoad();
                configs.pause();
                observations.meter().turnOff();
            }
        });
    }

    /** Returns when the action has its result. */
    ActionResult perform(Action action) {
        restartIdleTimer();
        try {
            return dispatch(action);
        } catch (CannotRunException e) {
            return ActionResult.failed(Text.verbatim(e.getMessage()));
        } catch (ImplementationException e) {
            return ActionResult.failed(e.text());
        }
    }

    private ActionResult dispatch(Action action) {
        if (action instanceof Action.Put put) {
            ActionResult result = keyActions.put(put.key(), put.value());
            watcher.keysHaveChanged();
            return result;
        } else if (action instanceof Action.Get get) {
            return keyActions.get(get.key());
        } else if (action instanceof Action.SetLoad setLoad) {
            return setLoad(setLoad.running());
        } else if (action instanceof Action.SetSpeed setSpeed) {
            return setSpeed(setSpeed.slowdown());
        } else if (action instanceof Action.OnServer onServer) {
            return serverActions.perform(onServer);
        }
        return groupActions.perform((Action.OnGroups) action);
    }

    private ActionResult setLoad(boolean running) {
        if (!running) {
            stopLoad();
            return ActionResult.done(Text.of("clusterpage.load-stopped"));
        }
        return ActionResult.done(Text.of("clusterpage.load-started", load.start()))
                .withCommand(commands.forCluster("bench", "mixed"));
    }

    private void stopLoad() {
        CompletableFuture<?> unused = load.stop().thenRun(watcher::keysHaveChanged);
    }

    /** Gives the load a few seconds to delete its keys. To be called before the servers stop. */
    void close() {
        conditions.setSlowdown(1);
        load.stop().completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS).join();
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
