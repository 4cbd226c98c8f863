// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What a server currently refuses or waits for. Each problem is reported once, when it begins. */
final class Problems {
    private final Map<String, String> bySubject = new TreeMap<>();
    private final Consumer<String> warnings;
    private final Consumer<String> waits;

    Problems(Consumer<String> warnings, Consumer<String> waits) {
        this.warnings = warnings;
        this.waits = waits;
    }

    /** Replaces the problem with {@code subject}; an empty one means that all is well. */
    void set(String subject, Optional<String> problem) {
        set(subject, problem, warnings);
    }

    /** Like {@link #set}, for a problem that ends by itself if other servers are merely slow to start. */
    void setWait(String subject, Optional<String> problem) {
        set(subject, problem, waits);
    }

    private void set(String subject, Optional<String> problem, Consumer<String> receiver) {
        if (problem.isEmpty()) {
            bySubject.remove(subject);
        } else if (!problem.get().equals(bySubject.put(subject, problem.get()))) {
            receiver.accept(problem.get());
        }
    }

    List<String> all() {
        return List.copyOf(bySubject.values());
    }
}
