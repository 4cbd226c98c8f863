// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.puzzle;

import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.Rule;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.runfile.Harm;
import io.multiraft.grader.runfile.RunFile;
import io.multiraft.grader.runfile.SystemKind;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A faulty system, and the harm that a run must cause in it.
 *
 * @param rule the rule of a handout that the system breaks, for example {@code 1C.1}
 * @param patch the mutant; a students' repository does not have this file
 * @param setup the system, and the actions before those of the answer
 * @param controls the actions and timers that the page offers at first; empty if it offers all
 * @param level from 1 (easy) to 3 (hard)
 * @param scoring for what the points count
 */
public record Puzzle(
        String name,
        String rule,
        Path patch,
        RunFile setup,
        Harm harm,
        List<String> controls,
        int level,
        int points,
        Scoring scoring,
        Map<Language, Words> words) {

    /**
     * What a puzzle says in one language.
     *
     * @param fault what the faulty system does
     * @param lesson why the correct system is not harmed
     */
    public record Words(String fault, List<String> hints, String lesson) {}

    /**
     * For what the points of a puzzle count.
     *
     * @param assignment empty if the puzzle is graded only when it is named
     * @param lab the lab under which reports list the puzzle
     * @param labInTable the key {@code graded-with} of the puzzle's table
     * @param maxActions the length of the longest answer that counts; empty if there is no such limit
     */
    public record Scoring(
            Optional<String> assignment,
            String lab,
            Optional<String> labInTable,
            boolean isBonus,
            OptionalInt maxActions) {}

    /** The assignment whose points include those of this puzzle. */
    public Optional<String> gradedWith() {
        return scoring.assignment;
    }

    /** The steps of the reference that the systems of this puzzle run. */
    public List<LabStep> neededSteps() {
        return LabStep.ALL.stream().filter(this::needs).toList();
    }

    private boolean needs(LabStep other) {
        if (other.equals(step()) || step().prerequisites().contains(other)) {
            return true;
        }
        if (other.optional()) {
            return setup.system() == SystemKind.TRANSACTIONS && other.lab().equals(lab());
        }
        return other.lab().compareTo(lab()) <= 0;
    }

    /** The words in the reader's language, or else the only ones. */
    public Words shown() {
        return words.getOrDefault(Language.current(), words.get(Language.ENGLISH));
    }

    /** The lab of the faulty system. */
    public String lab() {
        return setup.system().lab().name();
    }

    /** The step that has the {@link #rule}. */
    public LabStep step() {
        return LabStep.named(rule.substring(0, rule.indexOf('.')));
    }

    /** The name, the step, the level, and the conditions of the course. */
    public Text label() {
        return Text.join(
                "text.join.semicolon",
                List.of(
                        Text.of("explore.label", name, step().name(), Text.of("explore.level." + level)),
                        scoring.maxActions.isPresent()
                                ? Text.of("explore.max-actions", scoring.maxActions.getAsInt())
                                : Text.EMPTY,
                        scoring.isBonus ? Text.of("explore.bonus") : Text.EMPTY));
    }

    /** The lesson, and where the handout has the rule. */
    public Text ruleText() {
        return Text.sentences(Text.verbatim(shown().lesson), Text.of("course.see", new Rule(rule).place()));
    }

    /** Where the instructor's repository has an answer. Students never get it. */
    public String referenceAnswerPath() {
        return referenceAnswerPath(name);
    }

    static String referenceAnswerPath(String name) {
        return Puzzles.FOLDER + "/answers/" + name + RunFile.EXTENSION;
    }

    /** Where a student's repository has the answer. */
    public String answerPath() {
        return Layer.firstOf(lab()).module() + "/puzzles/" + name + RunFile.EXTENSION;
    }
}
