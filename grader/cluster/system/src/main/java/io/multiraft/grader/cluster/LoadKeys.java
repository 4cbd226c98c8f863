// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Names the keys of a load that runs in a user's cluster. */
public final class LoadKeys {
    private static final int RANDOM_DIGITS = 12;

    private LoadKeys() {}

    /** A prefix for the keys of one run. It has a random part, so that the run touches no key of a user or of another run. */
    public static String newPrefix(String load) {
        return load + "/" + HexFormat.of().toHexDigits(new SecureRandom().nextLong(), RANDOM_DIGITS) + "/";
    }
}
