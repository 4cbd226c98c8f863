// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.skeleton;

import com.google.common.collect.Maps;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.SourceTree;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The two sets of files with which a learner can begin a lab. */
public enum Start {
    /** The design of the reference, with gaps. */
    SKELETON,

    /**
     * Only the factories, and the entry points that they create. A resource such as {@code empty-lab1.txt} has these
     * files, one after the other. The entry points have names that the skeleton does not use, so that nothing takes
     * them for its classes.
     */
    EMPTY;

    private static final Pattern NEXT_FILE = Pattern.compile("\n(?=// SPDX)");
    private static final Pattern CLASS = Pattern.compile("final class (\\w+)");

    /** The files of {@code lab} in English. The repository {@code home} must have the lab's skeleton. */
    public Skeleton of(Path home, String lab) {
        Skeleton skeleton = Skeleton.of(home, lab);
        return this == SKELETON ? skeleton : emptied(skeleton, lab);
    }

    static Skeleton emptied(Skeleton skeleton, String lab) {
        Map<String, String> files = new TreeMap<>(Maps.filterKeys(skeleton.files(), Start::isInBoth));
        entryPoints(lab).forEach((name, source) -> files.put("src/main/java/io/multiraft/" + lab + "/" + name, source));
        return new Skeleton(skeleton.module(), files);
    }

    /** The sources that the empty start of {@code lab} has in place of the skeleton's, by the names of their files. */
    public static Map<String, String> entryPoints(String lab) {
        Map<String, String> sources = new TreeMap<>();
        for (String source : NEXT_FILE
                .splitAsStream(FileAccess.resource(Start.class, "empty-" + lab + ".txt"))
                .toList()) {
            MatchResult type = CLASS.matcher(source).results().findFirst().orElseThrow();
            sources.put(type.group(1) + ".java", source);
        }
        return sources;
    }

    /** Whether the file with this path belongs to no design. */
    static boolean isInBoth(String path) {
        return path.endsWith("/package-info.java") || path.endsWith("/" + SourceTree.WARM_UP_FILE);
    }
}
