// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import io.multiraft.grader.cluster.LoadKeys;
import io.multiraft.grader.files.FileAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An empty file in the cluster's folder for each run of the load whose keys may still exist. It outlasts the process. */
record LoadMarkers(Path folder) {
    private static final String LOAD = "page-load";
    private static final Pattern NAME = Pattern.compile(LOAD + "\\.(\\p{XDigit}+)\\.keys");

    /** Returns the prefix for the keys of a new run. */
    String add() {
        String prefix = LoadKeys.newPrefix(LOAD);
        FileAccess.writeDurably(fileOf(prefix), "");
        return prefix;
    }

    void remove(String prefix) {
        FileAccess.runUnchecked(() -> Files.deleteIfExists(fileOf(prefix)));
    }

    List<String> prefixes() {
        return FileAccess.list(folder).stream()
                .map(file -> NAME.matcher(file.getFileName().toString()))
                .filter(Matcher::matches)
                .map(name -> LOAD + "/" + name.group(1) + "/")
                .toList();
    }

    private Path fileOf(String prefix) {
        return folder.resolve(prefix.replace('/', '.') + "keys");
    }
}
