// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.download;

import io.multiraft.grader.submission.UploadDetails;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the name of an upload leaves unclear. */
public enum Uncertainty {
    /** The name matches a student only in part. */
    OWNER,
    /** The file is named like that of a group, but the roster has no team. */
    TEAM;

    /** Those of an attempt that was stored without them, and has only the keys of its remarks. */
    public static Set<Uncertainty> inStored(UploadDetails arrival) {
        Map<String, Uncertainty> byKey = Map.of("feedback.owner-uncertain", OWNER, "feedback.group-without-team", TEAM);
        return arrival.translatableRemarks().stream()
                .flatMap(remark -> Stream.ofNullable(byKey.get(remark.key())))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
