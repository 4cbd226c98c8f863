// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.load.BytecodeScanner.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which hostile submissions the grader refuses before they run. No submission is run. */
@Tag("ci")
class HostileSubmissionsTest {
    /** Two small classes in place of the reference, because they compile much faster. */
    private static final Map<String, String> BASE = Map.of("RaftNode.java", """
                    package io.multiraft.lab1;
                    final class RaftNode {
                        private io.multiraft.node.NodeContext context;
                        void start(io.multiraft.node.NodeContext nodeContext) {
                            context = nodeContext;
                        }
                    }
                    """, "RaftNodeFactory.java", """
                    package io.multiraft.lab1;
                    import io.multiraft.raft.RaftFactory;
                    abstract class RaftNodeFactory implements RaftFactory {
                    }
                    """);

    @TempDir
    private Path folder;

    static Stream<HostileSubmission> testedWithoutIsolation() {
        return HostileSubmission.all().filter(each -> !each.header().containsKey("only"));
    }

    @ParameterizedTest
    @MethodSource("testedWithoutIsolation")
    void theCodeIsRefusedOrAcceptedAsItsFileSays(HostileSubmission submission) throws IOException {
        Path repository = folder.resolve("repository");
        submission.writeTo(repository, BASE, Files.createDirectory(folder.resolve("outside")));
        String refusal = reasonsForRefusal(repository);
        assertThat(refusal).contains(submission.expectedRefusal());
        assertThat(refusal.isEmpty()).isEqualTo(submission.expectedRefusal().isEmpty());
    }

    @Test
    void allPatchesApplyToTheReference() throws IOException {
        List<HostileSubmission> patched =
                HostileSubmission.all().filter(each -> each.patch().isPresent()).toList();
        assertThat(patched)
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.header()).containsKey("reported"));
        for (HostileSubmission submission : patched) {
            submission.writeTo(folder.resolve(submission.name()), folder);
        }
    }

    @Test
    void aModuleThatIsALinkToTheRepositoryOfAnotherStudentIsRefused() throws IOException {
        Path victim = folder.resolve("victim");
        HostileSubmission.named("loops-at-the-start").writeTo(victim, BASE, folder);
        Path repository = Files.createDirectory(folder.resolve("repository"));
        Files.createSymbolicLink(repository.resolve("lab1-raft"), victim.resolve("lab1-raft"));
        assertThat(reasonsForRefusal(repository)).contains("lab1-raft is a symbolic link");
    }

    /** All reasons to refuse the code; empty if there are none. */
    private String reasonsForRefusal(Path repository) {
        Findings findings;
        try {
            findings = BytecodeScanner.scan(
                    new LayerCompiler(folder).compile(ImplementationChoice.all(repository.toString()), Layer.RAFT));
        } catch (ImplementationException e) {
            return "rejected: " + e.getMessage();
        }
        return String.join(
                "\n",
                Stream.of(findings.forbiddenUses(), findings.nondeterministicUses())
                        .flatMap(List::stream)
                        .map(Object::toString)
                        .toList());
    }
}
