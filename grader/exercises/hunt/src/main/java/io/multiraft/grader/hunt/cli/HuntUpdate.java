// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.hunt.cli;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.files.TemporaryFolder;
import io.multiraft.grader.hunt.Baseline;
import io.multiraft.grader.hunt.HuntFolder;
import io.multiraft.grader.hunt.PlantedBug;
import io.multiraft.grader.hunt.search.BugSearch;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.run.ProgressLine;
import io.multiraft.grader.text.Text;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;

/** Measures the baseline of a hunt again that another version of the grader has prepared. */
record HuntUpdate(HuntFolder hunt, PrintWriter err) {
    /** The folder of a meeting has no key from which the original follows, so only the instructor can update it. */
    void run() {
        PlantedBug bug = HuntCommand.readKey(hunt).orElse(null);
        if (bug == null) {
            err.println(Text.format("hunt.meeting-of-other-grader"));
            return;
        }
        Path home = LabHome.repositoryOf(hunt.path());
        Optional<SortedMap<String, byte[]>> original = findOriginal(home, bug);
        err.println(Text.format("hunt.measuring-again"));
        err.flush();
        if (original.isEmpty() || !measure(home, original.get(), bug)) {
            err.println(Text.format("hunt.no-longer-works", bug.step()));
        }
    }

    /** The student's own files if they are known to be unchanged; otherwise the copy, with the bug's file restored. */
    private Optional<SortedMap<String, byte[]>> findOriginal(Path home, PlantedBug bug) {
        SortedMap<String, byte[]> own = HuntFolder.codeIn(home);
        if (hunt.baseline().filter(baseline -> baseline.wasMeasuredOn(own)).isPresent()) {
            return Optional.of(own);
        }
        return bug.originalFile().map(file -> {
            SortedMap<String, byte[]> copy = HuntFolder.codeIn(hunt.path());
            copy.put(bug.file(), file);
            return copy;
        });
    }

    /** Stores the new baseline, and returns whether one of its tests still shows the bug. */
    private boolean measure(Path home, SortedMap<String, byte[]> original, PlantedBug bug) {
        try (TemporaryFolder folder = new TemporaryFolder("lab-hunt")) {
            FileAccess.writeAll(folder.path(), original);
            ProgressLine line = new ProgressLine(err);
            Baseline baseline =
                    Baseline.measure(home, hunt.step(), folder.path().toString(), original, Optional.empty(), line);
            line.clear();
            // the student may have edited other files of the copy, so a known hash of the original stays
            String hash = hunt.baseline().map(Baseline::original).orElse(baseline.original());
            hunt.writeBaseline(new Baseline(baseline.runs(), baseline.referenceLayers(), baseline.grader(), hash));
            PlantedBug.Request request = PlantedBug.Request.toCheck(bug, /* sandbox= */ null, baseline);
            try (BugSearch search = new BugSearch(home, folder.path(), request)) {
                return search.find().isPresent();
            }
        }
    }
}
