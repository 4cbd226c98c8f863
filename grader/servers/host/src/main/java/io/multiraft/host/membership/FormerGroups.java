// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.membership;

import java.util.Optional;
import java.util.Set;

/** Tells a config server which groups have left, so that their code keeps no other group out. Used on its event loop. */
@FunctionalInterface
public interface FormerGroups {
    /** For all other kinds of servers. */
    FormerGroups NONE = groups -> Optional.of(Set.of());

    /**
     * Those of {@code groups} that have left, and whose code no longer matters.
     *
     * @param groups the names of the groups whose code is known
     * @return empty while the server has not applied its whole log
     */
    Optional<Set<String>> among(Set<String> groups);
}
