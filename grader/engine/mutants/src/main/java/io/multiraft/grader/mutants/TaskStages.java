// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.javaparser.ast.body.BodyDeclaration;
import com.github.javaparser.ast.body.FieldDeclaration;
import com.github.javaparser.ast.body.MethodDeclaration;
import com.github.javaparser.ast.body.TypeDeclaration;
import com.github.javaparser.ast.nodeTypes.NodeWithSimpleName;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import io.multiraft.grader.course.LabStep;
import io.multiraft.grader.course.LabTask;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.skeleton.Skeleton;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The reference as it is after each task of a step. A task consists of the methods that it lists, and of the new
 * methods, fields and types that these are the first to use.
 */
public final class TaskStages {
    /** A method, a field or a nested type. The {@code id} tells it from all others of the lab. */
    private record Member(String file, String id, String simpleName, BodyDeclaration<?> node, List<String> lines) {
        /** As in {@link LabTask#methods}. */
        String name() {
            String type = file.replaceAll(".*/|\\.java", "");
            return simpleName.equals(type) ? type : type + "." + simpleName;
        }

        List<String> code() {
            return Skeleton.codeOf(String.join("\n", lines)).stream()
                    .filter(line -> !line.isEmpty())
                    .toList();
        }

        boolean uses(Member other) {
            boolean isVisible = file.equals(other.file) || !other.lines.get(0).contains("private ");
            return isVisible
                    && code().stream()
                            .anyMatch(Pattern.compile("\\b" + other.simpleName + "\\b")
                                    .asPredicate());
        }
    }

    private final Path home;
    private final LabStep step;
    private final Predicate<String> isWrittenAfter;
    private final Map<String, String> filesBefore;
    private final Map<String, String> filesAfter;
    private final Map<String, Member> before = new HashMap<>();
    private final Map<String, List<Member>> membersAfter = new ConcurrentHashMap<>();

    /** What the step adds or changes, in the order of the files. */
    private final List<Member> written = new ArrayList<>();

    private final Map<String, LabTask> taskOfMember = new HashMap<>();

    /** Uses the reference of the repository {@code home}. */
    public TaskStages(Path home, LabStep step) {
        this.home = home;
        this.step = step;
        List<String> earlier = LabStep.namesOf(step.prerequisites());
        filesBefore = filesWith(earlier::contains);
        isWrittenAfter = name -> earlier.contains(name) || name.equals(step.name());
        filesAfter = filesWith(isWrittenAfter);
        filesAfter.forEach((file, source) -> {
            if (!source.equals(filesBefore.get(file))) {
                membersOf(file, filesBefore.get(file)).forEach(member -> before.put(member.id(), member));
                membersOf(file, source).filter(member -> linesOf(member) > 0).forEach(written::add);
            }
        });
        for (LabTask task : LabTask.of(step.name())) {
            listedBy(task).forEach(member -> taskOfMember.put(member.id(), task));
        }
        for (LabTask task : LabTask.of(step.name())) {
            listedBy(task).forEach(member -> addWhatIsUsedBy(member, task));
        }
    }

    private Map<String, String> filesWith(Predicate<String> isWritten) {
        Map<String, String> files = new TreeMap<>();
        for (String lab : Skeleton.labs(home)) {
            if (step.changes(lab)) {
                Skeleton stage = Skeleton.without(isWritten.negate(), home, lab);
                stage.files().forEach((name, text) -> files.put(stage.module() + "/" + name, text));
            }
        }
        return files;
    }

    private Stream<Member> membersOf(String file, String source) {
        List<String> lines = source.lines().toList();
        return JavaSyntax.parse(source).getResult().orElseThrow().getTypes().stream()
                .flatMap(type -> membersOf(file, type, lines));
    }

    /** A nested type that the step adds is one member, and so is an enum that has only constants. */
    private Stream<Member> membersOf(String file, TypeDeclaration<?> type, List<String> lines) {
        return type.getMembers().stream().flatMap(node -> {
            String name = node instanceof FieldDeclaration field
                    ? field.getVariable(0).getNameAsString()
                    : node instanceof NodeWithSimpleName<?> named ? named.getNameAsString() : "initializer";
            if (node instanceof TypeDeclaration<?> nested
                    && !(nested.isEnumDeclaration() && nested.getMembers().isEmpty())
                    && filesBefore.get(file).matches("(?s).*(class|record|interface|enum) " + name + "\\b.*")) {
                return membersOf(file, nested, lines);
            }
            String signature = node.isCallableDeclaration()
                    ? node.asCallableDeclaration().getSignature().asString()
                    : name;
            String id = file + " " + type.getNameAsString() + " " + signature;
            return Stream.of(new Member(file, id, name, node, placeOf(node, lines)));
        });
    }

    private static List<String> placeOf(BodyDeclaration<?> node, List<String> lines) {
        return lines.subList(
                node.getBegin().orElseThrow().line - 1, node.getEnd().orElseThrow().line);
    }

    private Stream<Member> listedBy(LabTask task) {
        return written.stream()
                .filter(member ->
                        member.node().isCallableDeclaration() && task.methods().contains(member.name()));
    }

    /** A new constant must wait for its task, because the earlier switch expressions do not cover it. */
    private Stream<Member> enumsExtendedBy(LabTask task) {
        return written.stream()
                .filter(member -> member.node().isEnumDeclaration() && before.containsKey(member.id()))
                .filter(member -> task.equals(taskOfMember.get(member.id())));
    }

    private void addWhatIsUsedBy(Member user, LabTask task) {
        for (Member member : written) {
            boolean mustBeListed =
                    before.containsKey(member.id()) && member.node().isCallableDeclaration();
            if (!mustBeListed && !taskOfMember.containsKey(member.id()) && user.uses(member)) {
                taskOfMember.put(member.id(), task);
                addWhatIsUsedBy(member, task);
            }
        }
    }

    private int linesOf(Member member) {
        List<String> old =
                Optional.ofNullable(before.get(member.id())).map(Member::code).orElse(List.of());
        return Multisets.difference(HashMultiset.create(member.code()), HashMultiset.create(old))
                .size();
    }

    /** The lines that the reference adds in {@code task}, counted like those of a step. */
    public int linesOf(LabTask task) {
        return written.stream()
                .filter(member -> task.equals(taskOfMember.get(member.id())))
                .mapToInt(this::linesOf)
                .sum();
    }

    public List<String> writtenMembers() {
        return written.stream().map(Member::name).toList();
    }

    public List<String> membersWithoutTask() {
        return written.stream()
                .filter(member -> !taskOfMember.containsKey(member.id()))
                .map(Member::name)
                .toList();
    }

    /** Writes into {@code repository} the labs of the step, with its first {@code done} tasks. */
    public void write(int done, Path repository) {
        write(done, Map.of(), repository);
    }

    /** The same, where {@code changed} replaces files of the whole reference. */
    void write(int done, Map<Path, String> changed, Path repository) {
        Map<String, String> files = new TreeMap<>(filesAfter);
        files.putAll(afterStep(changed));
        files.replaceAll((file, source) -> withoutLaterTasks(file, source, done));
        files.replaceAll((file, source) -> LaterCalls.remove(file, source, step, done));
        (done == 0 ? filesBefore : files).forEach((file, source) -> FileAccess.write(repository.resolve(file), source));
    }

    /** The {@code changed} files of the reference as a student has them after this step. */
    private Map<String, String> afterStep(Map<Path, String> changed) {
        Map<String, String> files = new TreeMap<>();
        changed.forEach((path, source) -> {
            String lab = path.getParent().getFileName().toString();
            if (step.changes(lab)) {
                String file =
                        Skeleton.moduleOf(home, lab) + "/src/main/java/io/multiraft/" + lab + "/" + path.getFileName();
                String moved = source.replace("io.multiraft.solutions.", "io.multiraft.");
                files.put(file, Skeleton.sourceWithout(isWrittenAfter.negate(), file, moved));
            }
        });
        return files;
    }

    /**
     * The members that have other code after this step if {@code changed} replaces files of the reference. The id of
     * each is mapped to the task of this step that writes it, if there is one. Added members are left out.
     */
    Map<String, Optional<LabTask>> changedMembers(Map<Path, String> changed) {
        Map<String, Optional<LabTask>> tasks = new TreeMap<>();
        afterStep(changed).forEach((file, source) -> {
            if (!source.equals(filesAfter.getOrDefault(file, source))) {
                Map<String, List<String>> code = new HashMap<>();
                membersOf(file, source).forEach(member -> code.put(member.id(), member.code()));
                membersAfter(file).stream()
                        .filter(member -> !member.code().equals(code.get(member.id())))
                        .forEach(member -> tasks.put(member.id(), Optional.ofNullable(taskOfMember.get(member.id()))));
            }
        });
        return tasks;
    }

    private List<Member> membersAfter(String file) {
        return membersAfter.computeIfAbsent(
                file, key -> membersOf(file, filesAfter.get(file)).toList());
    }

    private String withoutLaterTasks(String file, String source, int done) {
        List<String> later = LabTask.of(step.name()).stream()
                .skip(done)
                .flatMap(task -> Stream.concat(listedBy(task), enumsExtendedBy(task)))
                .filter(member -> member.file().equals(file))
                .map(Member::id)
                .toList();
        if (later.isEmpty()) {
            return source;
        }
        List<String> lines = new ArrayList<>(source.lines().toList());
        List<Member> members = source.equals(filesAfter.get(file))
                ? membersAfter(file)
                : membersOf(file, source).toList();
        for (Member member : members.reversed()) {
            if (later.contains(member.id())) {
                List<String> place = placeOf(member.node(), lines);
                place.clear();
                place.addAll(
                        before.containsKey(member.id())
                                ? before.get(member.id()).lines()
                                : stubOf(member));
            }
        }
        int afterPackage = 2;
        lines.addAll(
                afterPackage,
                filesBefore
                        .get(file)
                        .lines()
                        .filter(line -> line.startsWith("import ") && !lines.contains(line))
                        .toList());
        return String.join("\n", lines) + "\n";
    }

    /** The skeleton does not have this method. A student leaves out its call for now, which needs no result. */
    private static List<String> stubOf(Member member) {
        if (member.node() instanceof MethodDeclaration method
                && method.getType().isVoidType()) {
            return List.of(method.getDeclarationAsString() + " {}");
        }
        throw new IllegalStateException(
                member.name() + " has a result, so a task can list it only if the skeleton has it");
    }
}
