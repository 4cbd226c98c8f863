// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import io.multiraft.grader.load.JavaTokens;
import io.multiraft.grader.load.JavaTokens.Token;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Prepares a three-way merge of Java source code, so that renamed identifiers and rewritten comments and messages cause
 * no conflicts: it applies the names, comments, strings and white space of the new version to the old version and to
 * patched copies of the old version.
 */
final class SourceUpdate {
    private final String oldText;
    private final List<Token> oldVersion;
    private final List<Token> newVersion;
    private final BiPredicate<String, String> isRename;
    private final Function<String, Optional<String>> findNewName;
    /** The tokens of the old version as the new version writes them. */
    private final List<Token> updated = new ArrayList<>();
    /** The indices of the old tokens that the new version also has, perhaps under another name. */
    private final BitSet hasCounterpart = new BitSet();

    /**
     * Compares the old and the new version of a file.
     *
     * @param isRename whether an old identifier and the new one in its place mean the same
     * @param findNewName a function that finds the new name of an identifier; the fallback if comparing the two
     *     versions does not reveal how the identifier was renamed in the same {@link #role}
     */
    SourceUpdate(
            String oldVersion,
            String newVersion,
            BiPredicate<String, String> isRename,
            Function<String, Optional<String>> findNewName) {
        this.oldText = oldVersion;
        this.oldVersion = JavaTokens.of(oldVersion);
        this.newVersion = JavaTokens.of(newVersion);
        this.isRename = isRename;
        this.findNewName = findNewName;
        for (AbstractDelta<String> delta : compare(texts(this.oldVersion), texts(this.newVersion))) {
            update(
                    delta.getSource().getPosition(),
                    delta.getSource().size(),
                    delta.getTarget().getPosition(),
                    delta.getTarget().size());
        }
    }

    private static List<AbstractDelta<String>> compare(List<String> source, List<String> target) {
        return DiffUtils.diff(source, target, true).getDeltas();
    }

    /**
     * The text of each token. All comments and strings get the same placeholder, so that a rewritten one matches its
     * old version.
     */
    private static List<String> texts(List<Token> tokens) {
        return tokens.stream()
                .map(token -> token.isProse() ? "\"\"" : token.text())
                .toList();
    }

    private void update(int oldIndex, int oldSize, int newIndex, int newSize) {
        for (int i = 0; i < oldSize; i++) {
            Token oldToken = oldVersion.get(oldIndex + i);
            Token newToken = oldSize == newSize ? newVersion.get(newIndex + i) : oldToken;
            boolean isCounterpart = oldSize == newSize
                    && (oldToken.text().equals(newToken.text())
                            || (oldToken.isName()
                                    && newToken.isName()
                                    && isRename.test(oldToken.text(), newToken.text()))
                            || (oldToken.isProse() && newToken.isProse()));
            hasCounterpart.set(updated.size(), isCounterpart);
            updated.add(isCounterpart ? newToken : oldToken);
        }
    }

    /** The old version with the names, comments, strings and white space of the new one. */
    String base() {
        return JavaTokens.text(updated);
    }

    /** Updates {@code patched}, a changed copy of the old version, in the same way. */
    String applyTo(String patched) {
        List<Token> tokens = JavaTokens.of(patched);
        List<Token> result = new ArrayList<>();
        for (AbstractDelta<String> lines :
                compare(oldText.lines().toList(), patched.lines().toList())) {
            int oldFrom = firstOfLine(oldVersion, lines.getSource().getPosition());
            int from = firstOfLine(tokens, lines.getTarget().getPosition());
            int to = firstOfLine(
                    tokens, lines.getTarget().getPosition() + lines.getTarget().size());
            for (int i = from; i < to; i++) {
                Token token = tokens.get(i);
                if (lines.getType() == DeltaType.EQUAL) {
                    Token same = updated.get(oldFrom + i - from);
                    boolean sameSpace =
                            oldVersion.get(oldFrom + i - from).spaceBefore().equals(token.spaceBefore());
                    result.add(sameSpace ? same : token.withText(same.text()));
                } else {
                    result.add(token.isName() ? token.withText(newName(tokens, i, oldFrom)) : token);
                }
            }
        }
        result.addAll(tokens.subList(result.size(), tokens.size()));
        return JavaTokens.text(result);
    }

    private static int firstOfLine(List<Token> tokens, int line) {
        int index = 0;
        while (index < tokens.size() && tokens.get(index).line() < line) {
            index++;
        }
        return index;
    }

    /**
     * The new name of the identifier {@code patched.get(index)}. The first choice is the new name of its nearest
     * occurrence with the same {@link #role} in the old version. The second choice is the result of {@link
     * #findNewName}, and the third is the new name of its nearest occurrence with any role.
     *
     * @param near index in the old version of the place where the patch adds the identifier
     */
    private String newName(List<Token> patched, int index, int near) {
        String oldName = patched.get(index).text();
        String role = role(patched, index);
        List<Integer> nearestFirst = IntStream.range(0, oldVersion.size())
                .filter(i -> hasCounterpart.get(i) && oldVersion.get(i).text().equals(oldName))
                .boxed()
                .sorted(Comparator.comparingInt(i -> Math.abs(i - near)))
                .toList();
        return nearestFirst.stream()
                .filter(i -> role(oldVersion, i).equals(role))
                .findFirst()
                .map(i -> updated.get(i).text())
                .or(() -> findNewName.apply(oldName))
                .or(() -> nearestFirst.stream()
                        .findFirst()
                        .map(i -> updated.get(i).text()))
                .orElse(oldName);
    }

    /**
     * A key for how an identifier is used. It distinguishes methods from variables, and members of other objects from
     * members of this class.
     */
    private static String role(List<Token> tokens, int index) {
        boolean isMember = index > 0 && tokens.get(index - 1).text().equals(".");
        boolean isCalled =
                index + 1 < tokens.size() && tokens.get(index + 1).text().equals("(");
        return (isMember ? "." : "") + (isCalled ? "(" : "");
    }
}
