// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.spec;

import com.google.common.collect.Sets;
import io.multiraft.grader.check.Finding;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The list of events in a report. Its <i>evidence</i> are the events that the finding is about. They are in the list
 * whatever else was left out of it, and stay in it when it is shortened. Equal sentences can describe different events,
 * so sentences are compared by identity.
 */
public final class Story {

    private Story() {}

    /** The same words, as evidence. */
    public static Text asEvidence(Text line) {
        return isEvidence(line) ? line : Text.of("spec.evidence", line);
    }

    /** Whether {@code line} is evidence, or contains some. */
    public static boolean isEvidence(Text line) {
        return line.has(StoryTrait.EVIDENCE);
    }

    /** For a run that was not recorded: the evidence is the last line about each subject of {@code facts}. */
    public static List<Text> withEvidence(List<Text> lines, Text facts) {
        return withEvidence(lines, lines, lastAboutEachSubject(lines, facts));
    }

    /**
     * Marks the {@code lines} that tell a sentence of the {@code evidence}, and adds the sentences that none tells.
     *
     * @param described all sentences of the run, in their order
     */
    public static List<Text> withEvidence(List<Text> lines, List<Text> described, Set<Text> evidence) {
        Set<Text> told = Sets.newIdentityHashSet();
        lines.stream().flatMap(Story::textsIn).forEach(told::add);
        IdentityHashMap<Text, Integer> positions = new IdentityHashMap<>();
        described.forEach(sentence -> positions.put(sentence, positions.size()));
        List<Text> missing = new ArrayList<>(described.stream()
                .filter(sentence -> evidence.contains(sentence) && !told.contains(sentence))
                .toList());
        List<Text> story = new ArrayList<>();
        for (Text line : lines) {
            int position = textsIn(line)
                    .filter(positions::containsKey)
                    .mapToInt(positions::get)
                    .max()
                    .orElse(isRemark(line) ? Integer.MAX_VALUE : -1);
            while (!missing.isEmpty() && positions.get(missing.getFirst()) < position) {
                story.add(asEvidence(missing.removeFirst()));
            }
            story.add(textsIn(line).anyMatch(evidence::contains) ? asEvidence(line) : line);
        }
        missing.forEach(sentence -> story.add(asEvidence(sentence)));
        return story;
    }

    /**
     * All evidence and the last event, and then the latest other events until there are {@code maxEvents}. The lines keep
     * their order. Remarks stay, and do not count.
     */
    public static List<Text> shortened(List<Text> lines, int maxEvents) {
        List<Integer> latestFirst = IntStream.range(0, lines.size())
                .filter(i -> !isRemark(lines.get(i)))
                .boxed()
                .toList()
                .reversed();
        List<Integer> others = latestFirst.stream()
                .skip(1)
                .filter(i -> !isEvidence(lines.get(i)))
                .toList();
        int room = Math.max(0, maxEvents - (latestFirst.size() - others.size()));
        List<Integer> dropped = others.stream().skip(room).toList();
        return IntStream.range(0, lines.size())
                .filter(i -> !dropped.contains(i))
                .mapToObj(lines::get)
                .toList();
    }

    /** Whether {@code line} follows the events, and is none itself. */
    public static boolean isRemark(Text line) {
        return line.has(StoryTrait.REMARK);
    }

    /** The last of the {@code sentences} about each {@linkplain Finding#subjects subject} of {@code facts}. */
    static Set<Text> lastAboutEachSubject(List<Text> sentences, Text facts) {
        Set<Text> last = Sets.newIdentityHashSet();
        for (Predicate<Text> isAboutIt : new Finding(null, facts).subjects()) {
            sentences.reversed().stream().filter(isAboutIt).findFirst().ifPresent(last::add);
        }
        return last;
    }

    private static Stream<Text> textsIn(Text text) {
        return Stream.concat(
                Stream.of(text),
                text.values().stream().flatMap(value -> value instanceof Text inner ? textsIn(inner) : Stream.empty()));
    }
}
