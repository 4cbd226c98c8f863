// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static io.multiraft.grader.classroom.SemesterModel.WITH_GIT;

import io.multiraft.grader.classroom.SemesterModel.History;
import io.multiraft.grader.classroom.SemesterModel.Upload;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;

/** One Git repository for all assignments of a {@link RandomSemester}. Its student works at a desk and on a laptop. */
final class RandomRepository {
    static final String DOWNLOAD = "repositories";
    private static final String CLONE = DOWNLOAD + "/labs-" + SemesterModel.id(WITH_GIT);

    private enum Action {
        COMMIT,
        /** Both computers change the code, and the merge has new code. */
        MERGE,
        /** The laptop has only notes, so its merge makes the desk's commit the second parent, and has the same code. */
        MERGE_NOTES,
        REBASE,
        /** Replaces a commit that the instructor has already imported. */
        FORCE_PUSH
    }

    private final Instructor you;
    private final Random random;
    private final List<String> assignments;
    private final IntSupplier unusedCode;
    private final History history;
    private final List<Action> unusedActions = new ArrayList<>();

    /** Null as long as there is only the commit that was handed out. */
    private Upload head;

    private int day;
    private int minute;

    RandomRepository(Instructor you, Random random, List<String> assignments, IntSupplier unusedCode, History history) {
        this.you = you;
        this.random = random;
        this.assignments = assignments;
        this.unusedCode = unusedCode;
        this.history = history;
    }

    boolean exists() {
        return head != null;
    }

    /** Adds commits, of which some begin a new late day, and updates the instructor's clone. Returns what was done. */
    String work() {
        if (head == null) {
            you.write("desk/README.md", "handed out");
            you.shell("cd desk; commit 2027-02-01T10:00:00Z; git clone -q . ../" + CLONE);
            head = commit("desk");
        }
        List<Action> actions = List.of(nextAction(), nextAction());
        actions.stream()
                .sorted(Comparator.comparing(action -> action != Action.FORCE_PUSH))
                .forEach(this::perform);
        you.shell("cd " + CLONE + "; git fetch -q; git reset -q --hard origin/main");
        history.publish(head);
        return actions.toString();
    }

    private Action nextAction() {
        if (unusedActions.isEmpty()) {
            unusedActions.addAll(List.of(Action.values()));
        }
        return unusedActions.remove(random.nextInt(unusedActions.size()));
    }

    private void perform(Action action) {
        head = switch (action) {
            case COMMIT -> commit("desk");
            case MERGE -> merge();
            case MERGE_NOTES -> mergeNotes();
            case REBASE -> rebase();
            case FORCE_PUSH -> amend();
        };
    }

    private Upload next(int code) {
        day += random.nextInt(3) == 0 ? 1 : 0;
        minute += 1 + random.nextInt(4);
        return new Upload(WITH_GIT, day, minute, code);
    }

    private static String timeOf(Upload commit) {
        return "2027-03-%02dT%s:00Z"
                .formatted(1 + commit.daysLate(), LocalTime.of(10, 0).plusMinutes(commit.minute()));
    }

    /** Writes new code for all assignments. */
    private Upload edit(String computer) {
        Upload commit = next(unusedCode.getAsInt());
        assignments.forEach(name -> you.put(name, computer + "/" + you.packageOf(name), commit.code(), 0));
        return commit;
    }

    private Upload commit(String computer) {
        Upload commit = edit(computer);
        you.shell("cd " + computer + "; commit " + timeOf(commit));
        return history.add(commit, commit, head == null ? List.of() : List.of(head));
    }

    private void cloneLaptop() {
        you.shell("rm -rf laptop; git clone -q desk laptop");
    }

    private void onLaptop(String script) {
        you.shell("cd laptop; git fetch -q; " + script + "; git -C ../desk pull -q --ff-only ../laptop main");
    }

    private Upload merge() {
        cloneLaptop();
        List<Upload> parents = List.of(commit("laptop"), commit("desk"));
        Upload merge = next(unusedCode.getAsInt());
        you.shell("cd laptop; git fetch -q; at " + timeOf(merge) + " merge -q --no-commit -s ours origin/main 2>&1");
        assignments.forEach(name -> you.put(name, "laptop/" + you.packageOf(name), merge.code(), 0));
        onLaptop("commit " + timeOf(merge));
        return history.add(merge, merge, parents);
    }

    private Upload mergeNotes() {
        cloneLaptop();
        Upload notes = history.add(next(head.code()), history.sourceOf(head), List.of(head));
        you.shell("cd laptop; echo " + minute + " >notes; commit " + timeOf(notes));
        Upload work = commit("desk");
        Upload merge = next(work.code());
        onLaptop("at " + timeOf(merge) + " merge -q --no-edit origin/main");
        return history.add(merge, work, List.of(notes, work));
    }

    private Upload rebase() {
        cloneLaptop();
        Upload local = commit("laptop");
        Upload pushed = commit("desk");
        Upload rebased = next(local.code());
        onLaptop("at " + timeOf(rebased) + " rebase -q -X theirs origin/main");
        history.authored.put(rebased, local);
        history.ids.put(
                rebased, you.shell("git -C desk rev-parse --short=7 HEAD").strip());
        return history.add(rebased, rebased, List.of(pushed));
    }

    private Upload amend() {
        Upload amended = edit("desk");
        you.shell("cd desk; at " + timeOf(amended) + " commit -qa --amend --reset-author --no-edit");
        return history.add(amended, amended, history.parentsOf(head));
    }
}
