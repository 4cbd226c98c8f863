// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import java.util.List;

/** Which of its unanswered requests a scripted server replies to. */
public enum QueuePosition {
    OLDEST,
    LATEST,
    MIDDLE;

    public <T> T removeFrom(List<T> queue) {
        return queue.remove(
                switch (this) {
                    case OLDEST -> 0;
                    case LATEST -> queue.size() - 1;
                    case MIDDLE -> queue.size() / 2;
                });
    }
}
