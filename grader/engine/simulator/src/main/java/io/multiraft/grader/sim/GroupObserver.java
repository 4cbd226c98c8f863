// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Shows another observer only the events of a group of nodes, and the messages between them. */
public final class GroupObserver implements Observer {
    private final Set<Address> group;
    private final Observer observer;

    /** Shows the events of {@code group} to {@code observer}. */
    public GroupObserver(Collection<Address> group, Observer observer) {
        this.group = new HashSet<>(group);
        this.observer = observer;
    }

    Observer observer() {
        return observer;
    }

    private boolean isInGroup(SimNode node) {
        return group.contains(node.address());
    }

    private boolean isInGroup(Message message) {
        return group.contains(message.from()) && group.contains(message.to());
    }

    @Override
    public void onBoot(SimNode node) {
        if (isInGroup(node)) {
            observer.onBoot(node);
        }
    }

    @Override
    public void onCrash(SimNode node) {
        if (isInGroup(node)) {
            observer.onCrash(node);
        }
    }

    @Override
    public void onSend(Message message) {
        if (isInGroup(message)) {
            observer.onSend(message);
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (isInGroup(message)) {
            observer.onDeliver(message);
        }
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (isInGroup(node)) {
            observer.onEffect(node, effect);
        }
    }

    @Override
    public void afterDurabilityBarrier(SimNode node) {
        if (isInGroup(node)) {
            observer.afterDurabilityBarrier(node);
        }
    }
}
