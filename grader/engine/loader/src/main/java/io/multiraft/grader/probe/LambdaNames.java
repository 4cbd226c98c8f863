// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.util.regex.Pattern;

/** The names that the compiler gives to lambdas, such as {@code lambda$start$0} for one in the method {@code start}. */
public final class LambdaNames {
    private static final String PREFIX = "lambda$";

    /** A serializable lambda has a hash before its number. */
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "([^$]+)\\$[\\w$]+");

    private LambdaNames() {}

    static boolean isLambda(String method) {
        return method.startsWith(PREFIX);
    }

    /** The name of a method, or a whole frame, in which a lambda has the name of the method that contains it. */
    public static String withoutLambda(String name) {
        return NAME.matcher(name).replaceFirst("$1");
    }
}
