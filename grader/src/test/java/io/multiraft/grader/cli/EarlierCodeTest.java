// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.compat.Releases;
import io.multiraft.grader.course.LabDescription;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.ImplementationChoice;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.load.LayerCompiler;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Students' code that was written against an earlier release is compiled and graded without changes. */
class EarlierCodeTest {
    private static final String RELEASES = "io.multiraft.grader.compat.Releases#all";

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource(RELEASES)
    void theSkeletonsCompile(String release) throws IOException {
        ImplementationChoice skeleton = ImplementationChoice.all(
                Releases.unpack(release, "code", folder).resolve("skeleton").toString());
        assertThat(new LayerCompiler(folder)
                        .compile(skeleton, LabDescription.named("lab4").layers())
                        .layers())
                .hasSameSizeAs(LabDescription.named("lab4").layers());
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void theReferencePassesAsAStudentsCode(String release) throws IOException {
        String old =
                Releases.unpack(release, "code", folder).resolve("reference").toString();
        assertPassesATestOfAllLayers(old, old);
    }

    @Test
    void oldAndNewApplicationsWorkWithOldAndNewServices() throws IOException {
        String old =
                Releases.unpack("ebe42e8", "code", folder).resolve("reference").toString();
        assertPassesATestOfAllLayers(old, "reference");
        assertPassesATestOfAllLayers("reference", old);
    }

    @Test
    void oldCodeIsAlsoGradedInIsolation() throws IOException {
        Path old = Releases.unpack("ebe42e8", "code", folder).resolve("reference");
        // Makes the sources unique, so that they are not in the cache and are compiled in the sandbox.
        FileAccess.write(old.resolve("lab3-configserver/src/main/java/io/multiraft/lab3/A.java"), "// " + old.toUri());
        LabCommand grade = LabCommand.run(
                "grade",
                "theBooksVersion6ToTheByte",
                "--isolated",
                "--schedules=1",
                "--jobs=1",
                "--impl=" + old,
                "--raft=reference",
                "--kv=reference");
        assertThat(grade.exitCode()).as(grade.out() + grade.err()).isZero();
    }

    private static void assertPassesATestOfAllLayers(String kv, String others) {
        LabCommand grade = LabCommand.run(
                "grade",
                "aGroupThatJoinsGetsItsBucketsAndOneThatLeavesGivesThemAway",
                "--schedules=1",
                "--jobs=1",
                "--impl=" + others,
                "--raft=" + others,
                "--config=" + others,
                "--kv=" + kv);
        assertThat(grade.exitCode()).as(grade.out() + grade.err()).isZero();
    }

    @Test
    void oldNamesWorkInEveryKindOfExpressionAndNextToNewOnes() throws Exception {
        assertThat(evaluate("""
                        import static io.multiraft.service.Answer.turnedAway;
                        import com.google.protobuf.ByteString;
                        import io.multiraft.node.*;
                        import io.multiraft.raft.*;
                        import io.multiraft.service.*;
                        import io.multiraft.shard.record.*;
                        import java.util.*;
                        import java.util.function.*;

                        public class Example implements Supplier<Object> {
                            interface Listener extends RoleListener {}

                            static class Echo implements Application {
                                public Answer execute(ByteString command, State state) { return turnedAway(command); }
                                public ByteString read(ByteString command, StateReader state) { return decode(command); }
                                public long sessionScope(ByteString command) { return Application.super.sessionScope(command) + 7; }
                                private static ByteString decode(ByteString command) { return command.concat(command); }
                            }

                            public Object get() {
                                List<Object> seen = new ArrayList<>();
                                RoleListener lambda = (term, role) -> seen.add(term);
                                Listener own = (term, role) -> seen.add(role);
                                RoleListener anonymous = new RoleListener() {
                                    @Override public void onRole(long term, Role role) { lambda.onRole(term, role); }
                                };
                                anonymous.onRole(1, Role.LEADER);
                                anonymous.onRoleChange(2, Role.LEADER);
                                ((RoleListener) own).onRole(3, Role.LEADER);
                                Application echo = new Echo();
                                BiFunction<ByteString, State, Answer> execute = echo::execute;
                                ByteString x = ByteString.copyFromUtf8("x");
                                seen.add(execute.apply(x, null).recorded());
                                seen.add(Answer.executed(x).recorded());
                                seen.add(ExecutionResult.recorded(x).isRecorded());
                                seen.add(echo.read(x, null).toStringUtf8() + echo.sessionScope(x));
                                Outcome outcome = new Outcome.Replied(x);
                                seen.add(outcome instanceof Outcome.Answered);
                                seen.add(switch (GroupCommand.newBuilder().setNothing(Nothing.newBuilder()).build().getCommandCase()) {
                                    case NOTHING -> "nothing";
                                    default -> "other";
                                });
                                return seen;
                            }
                        }
                        """)).hasToString("[1, 2, LEADER, false, true, true, xx7, true, nothing]");
    }

    @Test
    void aSwitchOverAllBucketStatusesOfTheSecondReleaseIsStillComplete() throws Exception {
        assertThat(evaluate("""
                        public class Example implements java.util.function.Supplier<Object> {
                            public Object get() {
                                return switch (io.multiraft.shard.rpc.BucketStatus.SERVING) {
                                    case SERVING -> "serving";
                                    case ABSENT, PULLING, FROZEN, UNRECOGNIZED -> "other";
                                };
                            }
                        }
                        """)).isEqualTo("serving");
    }

    @Test
    void oldCodeWithAMistakeGetsOnlyTheErrorForThisMistake() {
        assertThatThrownBy(() -> evaluate("""
                        class Example {
                            long gid = io.multiraft.config.Config.NOBODY;
                            long other = misspelt;
                        }
                        """))
                .hasMessageContainingAll("Example.java:3", "misspelt", "1 error")
                .hasMessageNotContaining("NOBODY");
    }

    @Test
    void todaysCodeWithAMistakeGetsNoErrorsAboutOldNames() {
        assertThatThrownBy(() -> evaluate("""
                        class Example {
                            io.multiraft.service.Application<String> application;
                            Object other = config;
                        }
                        """)).hasMessageContainingAll("variable config", "1 error");
    }

    private Object evaluate(String source) throws Exception {
        FileAccess.write(
                folder.resolve("lab4-shardkv/src/main/java/io/multiraft/lab4/Example.java"),
                "package io.multiraft.lab4; " + source);
        CompiledPackage classes = new LayerCompiler(folder).compile(ImplementationChoice.all("mine"), Layer.SHARD);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {Path.of(classes.folder()).toUri().toURL()})) {
            return ((Supplier<?>) loader.loadClass("io.multiraft.lab4.Example")
                            .getConstructor()
                            .newInstance())
                    .get();
        }
    }
}
