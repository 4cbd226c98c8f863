// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import io.multiraft.grader.text.Language;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds English that is left in output in another language. */
public final class EnglishPhrases {
    /** Three or more plain words in a row. Identifiers, paths, options and fields such as {@code term=1} are no words. */
    private static final Pattern PHRASE =
            Pattern.compile("(?<![\\w./=-])[A-Za-z][a-z]*(?:[,;]? [a-z]+){2,}(?![\\w=(/-]|\\.\\w)");

    /** Values in quotation marks, which may be wrapped or shortened, the reason that rule 4A.16 demands, and commands. */
    private static final Pattern CODE =
            Pattern.compile("\"[\\s!#-~…]*\"|bucket N has no group|`[^`]*`|(\\./lab|\\bgit|\\bmvn)( [\\w./-]+)+");

    /** A command such as {@code put k v} is never translated. Its value is one letter, which may be repeated. */
    private static final Pattern WRITE = Pattern.compile("(put|append) \\w+ (\\w)\\2*");

    private EnglishPhrases() {}

    /** Whether messages are in another language than English. */
    public static boolean areUnwanted() {
        return Language.current() != Language.ENGLISH;
    }

    /** The English phrases in {@code output}, without repetitions. */
    public static List<String> in(String output) {
        return PHRASE.matcher(CODE.matcher(output).replaceAll("|"))
                .results()
                .map(MatchResult::group)
                .filter(WRITE.asMatchPredicate().negate())
                .distinct()
                .toList();
    }
}
