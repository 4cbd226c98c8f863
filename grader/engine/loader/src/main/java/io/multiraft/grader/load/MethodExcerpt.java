// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import io.multiraft.grader.files.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A method of a source file, followed by the methods and constants of its class that it uses.
 *
 * @param line where the method begins
 */
public record MethodExcerpt(long line, String text) {

    /** The excerpt for the method {@code name}; empty if no top-level class of {@code file} declares it. */
    public static Optional<MethodExcerpt> of(Path file, String name) {
        String source = TextFile.read(file);
        ParsedSource parsed = ParsedSource.of(source);
        List<Tree> members = parsed.unit().getTypeDecls().stream()
                .filter(ClassTree.class::isInstance)
                .<Tree>flatMap(type -> ((ClassTree) type).getMembers().stream())
                .toList();
        List<Tree> used = usedMembers(members, name);
        String text = used.stream()
                .map(member -> withComment(source, parsed.startOf(member), parsed.endOf(member)))
                .collect(Collectors.joining("\n\n"));
        return used.stream().findFirst().map(method -> new MethodExcerpt(parsed.lineAt(parsed.startOf(method)), text));
    }

    private static List<Tree> usedMembers(List<Tree> members, String first) {
        List<String> names = new ArrayList<>(List.of(first));
        TreeScanner<Void, Void> collector = new TreeScanner<>() {
            @Override
            public Void visitIdentifier(IdentifierTree identifier, Void unused) {
                if (!names.contains(identifier.getName().toString())) {
                    names.add(identifier.getName().toString());
                }
                return null;
            }
        };
        List<Tree> used = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) { // the collector appends to the list
            for (Tree member : members) {
                if (nameOf(member).equals(names.get(i))) {
                    used.add(member);
                    collector.scan(member, null);
                }
            }
        }
        return used;
    }

    private static String nameOf(Tree member) {
        if (member instanceof MethodTree method) {
            return method.getName().toString();
        }
        return member instanceof VariableTree field ? field.getName().toString() : "";
    }

    private static String withComment(String source, int start, int end) {
        String before = source.substring(0, start).stripTrailing();
        int first = before.endsWith("*/") ? before.lastIndexOf("/*") : start;
        return source.substring(source.lastIndexOf('\n', first) + 1, end).stripIndent();
    }
}
