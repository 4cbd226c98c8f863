// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import java.util.List;
import java.util.Set;

/**
 * A method that has probes.
 *
 * @param className without the package, for example {@code RoleState$Leader}
 * @param name as in the class file, for example {@code <init>} or {@code lambda$start$0}
 * @param lines the lines that have instructions, in the order of these
 * @param lambdas the names of the lambdas that are written directly in this method
 * @param blocks the blocks of the whole class, by number
 * @param firstBlock the number of its first block
 * @param endBlock the number after that of its last block
 */
public record ProbedMethod(
        int id,
        SourceCode source,
        String className,
        String name,
        List<Integer> lines,
        Set<String> lambdas,
        List<Block> blocks,
        int firstBlock,
        int endBlock,
        boolean hasBranches,
        boolean hasResult) {
    static final String CONSTRUCTOR = "<init>";

    /** Instructions of one line without a branch between them. The other blocks of a line follow its first one. */
    public record Block(int line, boolean beginsLine, BlockContent content) {}

    /** For example {@code RaftLog.append}. */
    public String qualifiedName() {
        return className + "." + name;
    }

    public boolean isLambda() {
        return LambdaNames.isLambda(name);
    }

    public boolean isConstructor() {
        return name.equals(CONSTRUCTOR);
    }

    boolean isStaticInitializer() {
        return name.equals("<clinit>");
    }

    public boolean contains(ProbedMethod lambda) {
        return lambdas.contains(lambda.name) && className.equals(lambda.className);
    }

    /** The name in the source: for a lambda that of the method around it, and for a constructor that of its class. */
    public String declaredName() {
        String method = LambdaNames.withoutLambda(name);
        return Set.of(CONSTRUCTOR, "new", "static").contains(method) ? declaredClass() : method;
    }

    /** The innermost class around the method that has a name. */
    public String declaredClass() {
        return className.replaceAll("(\\$\\d+)+$", "").replaceAll(".*\\$\\d*", "");
    }
}
