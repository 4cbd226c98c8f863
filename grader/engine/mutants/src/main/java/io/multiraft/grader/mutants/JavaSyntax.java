// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import com.github.javaparser.JavaParser;
import com.github.javaparser.ParseResult;
import com.github.javaparser.ParserConfiguration;
import com.github.javaparser.ast.CompilationUnit;

/** Parses source files of the Java version that the labs use. */
public final class JavaSyntax {
    private JavaSyntax() {}

    /** The syntax tree of {@code source}, without its comments. */
    public static ParseResult<CompilationUnit> parse(String source) {
        ParserConfiguration configuration = new ParserConfiguration()
                .setLanguageLevel(ParserConfiguration.LanguageLevel.JAVA_25)
                .setAttributeComments(false);
        return new JavaParser(configuration).parse(source);
    }
}
