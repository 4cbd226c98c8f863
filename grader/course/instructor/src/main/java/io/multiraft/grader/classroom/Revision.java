// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.hash.Hashing;
import io.multiraft.grader.classroom.SubmissionResult.Settings;
import io.multiraft.grader.files.Json;
import java.nio.charset.StandardCharsets;

/**
 * A version of an attempt's code, and the settings with which it is to be graded.
 *
 * @param code hash of the code
 * @param why the reason that was given to {@code ./lab class regrade}; null for the code that was handed in
 * @param result the name of the result, which may not exist yet
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Revision(String code, Settings settings, String why, String result) {
    /** A revision that shares its result with all that have the same code and settings. */
    public static Revision of(String code, Settings settings, String why) {
        return new Revision(code, settings, why, nameOf(code + Json.toSingleLine(settings)));
    }

    static String nameOf(String identity) {
        return Hashing.sha256()
                .hashString(identity, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 32);
    }

    Revision with(Settings other) {
        return other.equals(settings) ? this : of(code, other, why);
    }
}
