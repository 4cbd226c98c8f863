// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.SourceMethods.UnwrittenMethod;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is still to be written in one lab. All commands take the meaning of "unfinished" from here: a step is unfinished
 * while code that is used throws a {@link io.multiraft.node.TodoException} for it.
 *
 * @param marked all gaps that the sources mark, in the order of the files
 * @param used those of them that are in used code; all of them if the code does not compile
 * @param withoutCaller those that nothing calls yet, although other code of their file is used
 * @param compilerError why the code does not compile; empty if it does, or if it has no gaps
 */
public record Gaps(
        List<UnwrittenMethod> marked,
        List<UnwrittenMethod> used,
        List<UnwrittenMethod> withoutCaller,
        Optional<ImplementationException> compilerError) {

    static Gaps of(SourceTree tree, LayerCompiler compiler) {
        List<UnwrittenMethod> marked = SourceMethods.unwrittenMethods(tree);
        if (marked.isEmpty()) {
            return new Gaps(marked, marked, List.of(), Optional.empty());
        }
        try {
            UsedCode code = new UsedCode(compiler.compile(tree));
            List<UnwrittenMethod> used = marked.stream()
                    .filter(gap -> code.contains(FileAccess.relativePath(tree.root(), gap.file()), gap.line()))
                    .toList();
            List<UnwrittenMethod> withoutCaller = marked.stream()
                    .filter(gap ->
                            !used.contains(gap) && code.contains(FileAccess.relativePath(tree.root(), gap.file())))
                    .toList();
            return new Gaps(marked, used, withoutCaller, Optional.empty());
        } catch (ImplementationException e) {
            return new Gaps(marked, marked, List.of(), Optional.of(e));
        }
    }

    /** All gaps but those in files of the skeleton that a design of the student's own has left unused. */
    public List<UnwrittenMethod> inUsedFiles() {
        return Stream.concat(used.stream(), withoutCaller.stream()).toList();
    }

    /** The first gap of each unfinished step. A TODO comment alone does not count, because its method may be complete. */
    public NavigableMap<String, UnwrittenMethod> unfinishedSteps() {
        NavigableMap<String, UnwrittenMethod> steps = new TreeMap<>();
        for (UnwrittenMethod gap : used) {
            if (gap.throwsException()) {
                steps.putIfAbsent(gap.step(), gap);
            }
        }
        return steps;
    }

    /**
     * The methods to write in {@code step}. In a skeleton, many methods are unused only because their callers are
     * unwritten, too. So the unused ones are listed as long as used code has a gap of this step, or a required step
     * before it is unfinished.
     */
    public List<UnwrittenMethod> toWriteIn(String step, Predicate<String> isOptional) {
        boolean mayGetCallers = used.stream().anyMatch(gap -> gap.step().equals(step))
                || !unfinishedSteps().headMap(step).keySet().stream().allMatch(isOptional);
        if (!mayGetCallers) {
            return List.of();
        }
        return marked.stream().filter(gap -> gap.step().equals(step)).toList();
    }
}
