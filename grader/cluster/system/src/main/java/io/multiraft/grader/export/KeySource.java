// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.export;

import io.multiraft.grader.listing.KeyLister;
import java.util.List;
import java.util.SortedSet;

/** The keys of a running cluster or of a stopped server. */
public interface KeySource extends AutoCloseable {

    /** The number of buckets in the cluster; 1 if it is not sharded. */
    int bucketCount();

    /**
     * Lists {@code buckets}, or all that this source has if none is named.
     *
     * @return a line for each reason why keys may be missing although the listing has reached its end
     */
    List<String> list(SortedSet<Integer> buckets, KeyLister lister);

    @Override
    void close();
}
