// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.util.concurrent.Callable;

/** Runs a part of a test as if the user had set {@code LAB_ENCODING}. */
public final class NamedEncoding {
    private static final String PROPERTY = "lab.encoding";

    private NamedEncoding() {}

    public static <T> T with(String encoding, Callable<T> action) throws Exception {
        System.setProperty(PROPERTY, encoding);
        try {
            return action.call();
        } finally {
            System.clearProperty(PROPERTY);
        }
    }
}
