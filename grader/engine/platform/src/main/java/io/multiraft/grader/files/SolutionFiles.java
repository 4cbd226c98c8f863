// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.files;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rule for what belongs to a solution: the Java files in the package of a lab, without what editors, operating
 * systems and synchronisation tools leave there. All paths are relative and have forward slashes.
 */
public final class SolutionFiles {
    private static final String JAVA = ".java";

    /** Hidden files, lock files, backups, and the temporary files of Emacs's checkers and of {@code git mergetool}. */
    private static final Pattern LEFTOVER = Pattern.compile(
            "\\.(?!\\.?$).*|[#~].*|.*~|__MACOSX|@eaDir|\\$RECYCLE\\.BIN|(?i:Thumbs\\.db|desktop\\.ini)"
                    + "|.*\\.(bak|orig|rej|swp|tmp)|.*[:\uF03A]Zone\\.Identifier|.*___jb_\\w+"
                    + "|lost\\+found|System Volume Information"
                    + "|flycheck_.*|.*_flymake\\.java|.*_(BACKUP|BASE|LOCAL|REMOTE)_\\d+\\.java",
            Pattern.DOTALL);

    /** The name of a copy, such as {@code Log (1)}, {@code Log - 副本} or {@code Copy of Log}; group 1 is the original. */
    private static final Pattern COPY =
            Pattern.compile("(?:(?:Copy|Kopie|Copie|Copia|复件|副本) (?:\\(\\d+\\) )?(?:of |von |de )?)?"
                    + "(package-info|\\p{javaJavaIdentifierPart}+?)(?:(?:[ .(（-]|_?的?副本|_conflict-).*)?");

    private SolutionFiles() {}

    /** Whether the file or one of its folders is a leftover, judged by the name alone. */
    public static boolean isLeftover(String path) {
        return Splitter.on('/')
                .splitToStream(path)
                .anyMatch(name -> LEFTOVER.matcher(name).matches());
    }

    /**
     * Returns those of {@code paths} that belong to the solution, sorted. A copy of a file or folder, such as {@code Log (1).java}, is left
     * out if its original is in the same folder.
     *
     * @param paths the files in the package of a lab and its subfolders
     */
    public static List<String> select(Collection<String> paths) {
        List<String> sources = paths.stream()
                .filter(path -> path.endsWith(JAVA) && !isLeftover(path))
                .sorted()
                .toList();
        Set<String> all = new HashSet<>();
        sources.forEach(path -> all.addAll(withFolders(path)));
        return sources.stream()
                .filter(path -> withFolders(path).stream().noneMatch(each -> isCopy(each, all)))
                .toList();
    }

    /** The path of a file, and those of its folders. */
    private static List<String> withFolders(String path) {
        List<String> paths = new ArrayList<>(List.of(path));
        for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
            paths.add(path.substring(0, end));
        }
        return paths;
    }

    private static boolean isCopy(String path, Set<String> all) {
        String folder = path.substring(0, path.lastIndexOf('/') + 1);
        String extension = path.endsWith(JAVA) ? JAVA : "";
        Matcher name = COPY.matcher(path.substring(folder.length(), path.length() - extension.length()));
        return name.matches()
                && !name.group(1).equals(name.group())
                && all.contains(folder + name.group(1) + extension);
    }
}
