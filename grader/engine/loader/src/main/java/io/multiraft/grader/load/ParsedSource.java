// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import io.multiraft.grader.files.FileAccess;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;

/** The syntax tree that the compiler makes of one source file. A position is an index into the text of the file. */
public record ParsedSource(CompilationUnitTree unit, SourcePositions positions) {

    /** Parses {@code text}, and ignores its errors. */
    public static ParsedSource of(String text) {
        JavacTask task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(
                        Writer.nullWriter(),
                        null,
                        error -> {},
                        List.of("-proc:none"),
                        null,
                        List.of(Javac.inMemory(Map.entry(Path.of("Source.java"), text))));
        CompilationUnitTree unit = FileAccess.unchecked(task::parse).iterator().next();
        return new ParsedSource(unit, Trees.instance(task).getSourcePositions());
    }

    /** The position of the first character of {@code tree}; negative if it has no text. */
    public int startOf(Tree tree) {
        return (int) positions.getStartPosition(unit, tree);
    }

    /** The position after the last character of {@code tree}; negative if it has no text. */
    public int endOf(Tree tree) {
        return (int) positions.getEndPosition(unit, tree);
    }

    /** The first line has the number 1. */
    public int lineAt(int position) {
        return (int) unit.getLineMap().getLineNumber(position);
    }
}
