// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.submission;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Turns any text into a file name that is valid on all operating systems. */
public final class FileNames {
    /** File names can have 255 bytes. This limit leaves room for the file extensions of results and exports. */
    private static final int MAX_BYTES = 200;

    private static final Pattern FORBIDDEN = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}/\\\\:*?\"<>|]|[. ]$");
    private static final Pattern DEVICE = Pattern.compile("(?i)^(?=(CON|NUL|AUX|PRN|COM\\d|LPT\\d)(\\.|$))|^$");

    private FileNames() {}

    /** {@code text} with underscores in place of what Windows forbids, and with a hash in place of a long end. */
    public static String portable(String text) {
        String valid = FORBIDDEN
                .matcher(Normalizer.normalize(text, Normalizer.Form.NFC))
                .replaceAll("_");
        return shortened(DEVICE.matcher(valid).replaceFirst("_"));
    }

    /**
     * Returns a variant of {@code name} that is not in {@code used}, and adds it to this set. Upper and lower case do
     * not count as a difference, because some file systems ignore it.
     */
    public static String unused(String name, Set<String> used) {
        String unused = name;
        while (!used.add(shortened(unused).toLowerCase(Locale.ROOT))) {
            unused += "_";
        }
        return shortened(unused);
    }

    private static String shortened(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_BYTES
                ? name
                : name.substring(0, name.offsetByCodePoints(0, 40)) + "-"
                        + Hashing.sha256().hashBytes(bytes).toString().substring(0, 16);
    }
}
