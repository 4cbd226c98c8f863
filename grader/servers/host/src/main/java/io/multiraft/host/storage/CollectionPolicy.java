// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses the value files to collect. A flush stores their live values anew, and removes them. */
enum CollectionPolicy {
    /** While clients write, more values become garbage by themselves, so it pays to wait. */
    UNDER_LOAD(0.5, 0.5),

    AT_REST(1.0 / 32, 0.25);

    private final double toleratedShareOfAll;
    private final double minShareOfFile;

    CollectionPolicy(double toleratedShareOfAll, double minShareOfFile) {
        this.toleratedShareOfAll = toleratedShareOfAll;
        this.minShareOfFile = minShareOfFile;
    }

    /** All files without live values, and then those with the highest share of garbage, until the rest is tolerable. */
    List<ValueFileUsage> select(List<ValueFileUsage> files, LevelDbStorage.Limits limits) {
        long liveBytes = files.stream().mapToLong(ValueFileUsage::liveBytes).sum();
        long garbageBytes =
                files.stream().mapToLong(ValueFileUsage::garbageBytes).sum();
        List<ValueFileUsage> candidates = new ArrayList<>(files);
        candidates.sort(Comparator.comparingDouble(ValueFileUsage::garbageShare).reversed());
        List<ValueFileUsage> selected = new ArrayList<>();
        long bytesToCopy = 0;
        for (ValueFileUsage file : candidates) {
            double toleratedBytes = Math.max(limits.segmentBytes(), toleratedShareOfAll * (liveBytes + garbageBytes));
            boolean isWorthCopying = garbageBytes > toleratedBytes && file.garbageShare() >= minShareOfFile;
            // A flush copies no more than the largest memtable holds, because the next flush has to wait for it.
            if (file.liveBytes() > 0 && (!isWorthCopying || bytesToCopy >= 2 * limits.flushBytes())) {
                break;
            }
            selected.add(file);
            garbageBytes -= file.garbageBytes();
            bytesToCopy += file.liveBytes();
        }
        return selected;
    }
}
