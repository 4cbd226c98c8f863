// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Releases;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names of earlier releases compile, alone or next to today's. */
class EarlierNamesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "2123a002, SHARD, UNASSIGNED, NOBODY",
        "2123a002, KV, proposeInternal, propose",
        "ebe42e8, KV, propose(?=\\(ByteString command. Consumer<Outcome>), proposeInternal",
        "ebe42e8, SHARD, Answer, ExecutionResult"
    })
    void aWholeLabCompilesHalfwayThroughTheTableOfNames(String release, Layer layer, String name, String replacement)
            throws IOException {
        Path code = Releases.unpack(release, "code", folder).resolve("reference");
        int changed = 0;
        for (Path file : FileAccess.filesIn(code)) {
            String text = Files.readString(file);
            String mixed = text.replaceAll("\\b" + name + "\\b", replacement);
            Files.writeString(file, mixed);
            changed += mixed.equals(text) ? 0 : 1;
        }

        CompiledPackage classes = new LayerCompiler(code).compile(ImplementationChoice.all("mine"), layer);

        assertThat(changed).isPositive();
        assertThat(Path.of(classes.folder())).isNotEmptyDirectory();
    }

    @Test
    void bothNamesOfATypeMeanTheSameAndOwnNamesStay() throws Exception {
        assertThat(evaluate("""
                import static io.multiraft.config.Config.NOBODY;
                import static io.multiraft.service.Answer.turnedAway;
                import static io.multiraft.service.ExecutionResult.recorded;
                import com.google.protobuf.ByteString;
                import io.multiraft.raft.*;
                import io.multiraft.service.*;
                import io.multiraft.shard.record.*;
                import java.util.*;
                import java.util.function.*;

                public class Example implements Supplier<Object> {
                    record Voted(boolean early, boolean recorded) {}

                    Application<String> application;

                    public Object get() {
                        List<Object> seen = new ArrayList<>();
                        var listener = new RoleListener() {
                            @Override public void onRole(long term, Role role) { onRole("term " + term); }
                            void onRole(String text) { seen.add(text); }
                        };
                        listener.onRole(1, Role.LEADER);
                        listener.onRoleChange(2, Role.LEADER);
                        Function<ByteString, ExecutionResult> executed = Answer::executed;
                        List<Answer> results = List.of(executed.apply(ByteString.EMPTY), turnedAway(ByteString.EMPTY));
                        results.stream().map(ExecutionResult::recorded).forEach(seen::add);
                        seen.add(recorded(ByteString.EMPTY).recorded());
                        seen.add(new Voted(true, false));
                        Nothing.Builder nothing = NoOp.newBuilder();
                        seen.add(switch (GroupCommand.newBuilder().clearDeleted().setNothing(nothing).getCommandCase()) {
                            case NOTHING -> "NOBODY " + NOBODY;
                            default -> "other";
                        });
                        return seen;
                    }
                }
                """))
                .hasToString("[term 1, term 2, true, false, true, Voted[early=true, recorded=false], NOBODY 0]");
    }

    @Test
    void mixedCodeWithAMistakeGetsOnlyTheErrorForThisMistake() {
        assertThatThrownBy(() -> evaluate("""
                        class Example {
                            io.multiraft.service.Application<String> configClient;
                            long gid = io.multiraft.config.Config.NOBODY;
                            Object other = config;
                        }
                        """)).hasMessageContainingAll("Example.java:4", "variable config", "1 error");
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

    @Test
    void anOldNameThatOccursOnlyAsACaseLabelCompiles() throws Exception {
        assertThat(evaluate("""
                        import io.multiraft.shard.record.GroupCommand;
                        public class Example implements java.util.function.Supplier<Object> {
                            public Object get() {
                                switch (GroupCommand.CommandCase.NO_OP) {
                                    case NOTHING: return "nothing";
                                    default: return "other";
                                }
                            }
                        }
                        """)).isEqualTo("nothing");
    }
}
