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

    Problems(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Replaces the problem with {@code subject}; an empty one means that all is well. */
    void set(String subject, Optional<String> problem) {
        if (problem.isEmpty()) {
            bySubject.remove(subject);
        } else if (!problem.get().equals(bySubject.put(subject, problem.get()))) {
            warnings.accept(problem.get());
        }
    }

    List<String> all() {
        return List.copyOf(bySubject.values());
    }
}
