// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import static io.multiraft.grader.cli.LabCommand.lab;
import static io.multiraft.grader.cli.LabCommand.report;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.testing.SampleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Misbehaving code fails only the tests that run it, and the failure is explained in one line. */
@Tag("ci")
class HostileCodeTest {

    /** A graded test that deposes a leader, so it runs the code that is inserted into {@code becomeFollower}. */
    private static final String AFFECTED = "aLeaderSendsRegularHeartbeatsUntilItSeesAHigherTerm";

    /** A graded test that deposes no leader. It runs in the same process as {@link #AFFECTED}. */
    private static final String UNAFFECTED = "requestsOfOlderTermsAreRejectedAndHigherTermsAreAdopted";

    @TempDir
    private Path folder;

    private Path sources;

    @BeforeEach
    void copyTheReference() {
        sources = SampleFiles.writeSolved(folder.resolve("repo"), "lab1", text -> text);
    }

    @AfterEach
    void restoreDefaultTimeouts() {
        System.clearProperty("lab.timeouts");
    }

    private void insertAfter(String file, String anchor, String code) throws IOException {
        String text = Files.readString(sources.resolve(file));
        assertThat(text).contains(anchor);
        Files.writeString(sources.resolve(file), text.replace(anchor, anchor + "\n" + code));
    }

    /** Inserts code that runs when a leader is deposed. */
    private void insertInHandler(String code) throws IOException {
        insertAfter("RaftNode.java", "RoleState before = role;", "if (before instanceof Leader) { " + code + " }");
    }

    private void insertInFactory(String code) throws IOException {
        insertAfter("RaftNodeFactory.java", "RaftFactory {", code);
    }

    private JsonNode grade() {
        String words = "grade " + AFFECTED + " " + UNAFFECTED + " --no-isolated --jobs 1";
        return report(ExitCode.FAILURE, folder, words, "--impl=" + folder.resolve("repo"));
    }

    private static JsonNode test(JsonNode report, String name) {
        return Iterables.find(
                report.at("/labs/0/steps/0/tests"),
                test -> test.get("name").asString().equals(name));
    }

    private static void assertFailed(JsonNode test, String property, String message) {
        assertThat(test.get("status").asString()).isEqualTo("failed");
        assertThat(test.get("earned").asLong()).isZero();
        assertThat(test.at("/failure/property").asString()).isEqualTo(property);
        assertThat(test.at("/failure/message").asString()).contains(message).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            while (context != null) { }                    | CRASH       | it was running at io.multiraft.lab1.RaftNode.becomeFollower(
            var lock = new java.util.concurrent.locks.ReentrantReadWriteLock(); lock.readLock().lock(); lock.writeLock().lock(); | CRASH | is blocked at io.multiraft.lab1.RaftNode
            """)
    @Tag("release")
    void aHandlerThatNeverReturnsFailsOnlyTheAffectedTest(String code, String property, String message)
            throws IOException {
        // Only the limit that this code exceeds is shortened, and it stays far above what the other test needs.
        System.setProperty("lab.timeouts", message.contains("blocked") ? "10000,5000,120000" : "3000,20000,120000");
        assertOnlyTheAffectedTestFails(code, property, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            System.exit(0);                                | CRASH       | System.exit at io.multiraft.lab1.RaftNode.becomeFollower(
            Runtime.getRuntime().halt(0);                  | CRASH       | uses Runtime.halt
            long[] all = new long[Integer.MAX_VALUE - 8]; all[0] = 1; | CRASH | used up all memory (
            throw new IllegalStateException("one\\ntwo"); | CRASH       | threw java.lang.IllegalStateException: one two at io.multiraft.lab1.RaftNode
            throw new Hostile();                           | CRASH       | Hostile: (its getMessage threw java.lang.StackOverflowError)
            System.out.println("x".repeat(100_000_000));   | SIZE_BUDGET | prints too much
            """)
    @Tag("release")
    void misbehaviourInAHandlerFailsOnlyTheAffectedTest(String code, String property, String message)
            throws IOException {
        Files.writeString(
                sources.resolve("Hostile.java"),
                "package io.multiraft.lab1; final class Hostile extends Error { static final long serialVersionUID = 1;"
                        + " public String getMessage() { return getMessage(); } }");
        assertOnlyTheAffectedTestFails(code, property, message);
    }

    private void assertOnlyTheAffectedTestFails(String code, String property, String message) throws IOException {
        insertInHandler(code);
        JsonNode report = grade();
        assertFailed(test(report, AFFECTED), property, message);
        assertThat(test(report, UNAFFECTED).get("status").asString()).isEqualTo("passed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            public RaftNodeFactory() { throw new IllegalStateException("no"); }   | threw java.lang.IllegalStateException: no at io.multiraft.lab1.RaftNodeFactory.<init>(
            public static final class Other implements RaftFactory { public Raft create(RaftConfig c, StateMachine s, RoleListener r) { return null; } } | exactly one class that implements RaftFactory, but contains io.multiraft.lab1.RaftNodeFactory,
            """)
    void aFactoryThatCannotBeCreatedFailsAllTests(String code, String message) throws IOException {
        insertInFactory(code);
        JsonNode report = grade();
        assertFailed(test(report, AFFECTED), "CRASH", message);
        assertFailed(test(report, UNAFFECTED), "CRASH", message);
    }

    @Test
    void codeThatAccessesFilesIsNotRun() throws IOException {
        Path victim = Files.createFile(folder.resolve("victim"));
        insertAfter("RaftNode.java", "context = nodeContext;", """
                try { java.nio.file.Files.delete(java.nio.file.Path.of("%s")); } catch (java.io.IOException e) { }
                new java.io.PrintStream(new java.io.FileOutputStream(java.io.FileDescriptor.out));
                """.formatted(victim));
        JsonNode report = grade();
        assertFailed(test(report, UNAFFECTED), "FORBIDDEN_API", "the code was not run: RaftNode.java:");
        assertFailed(
                test(report, AFFECTED), "FORBIDDEN_API", "a node cannot access files; use context.storage() instead");
        assertThat(victim).exists();
    }

    @Test
    void codeOutsideTheLabPackageIsRejected() throws IOException {
        Files.writeString(
                sources.resolve("Worker.java"), "package io.multiraft.grader.run; public final class Worker {}");
        lab("grade --no-isolated " + UNAFFECTED, "--impl=" + folder.resolve("repo"))
                .expect(ExitCode.FAILURE);
    }
}
