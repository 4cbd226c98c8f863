// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants;

import static io.multiraft.grader.testing.PatchFixture.diff;
import static io.multiraft.grader.testing.PatchFixture.diffOfPath;
import static io.multiraft.grader.testing.PatchFixture.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.load.CompiledLayers;
import io.multiraft.grader.load.CompiledPackage;
import io.multiraft.grader.load.Implementations;
import io.multiraft.grader.load.Layer;
import io.multiraft.grader.testing.PatchFixture;
import io.multiraft.shard.ShardOptions;
import io.multiraft.shard.group.PeerRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Valid patches are applied; invalid ones are rejected with the reason. */
class PatchTest {
    private static final String HEADER = header("VOTE_ONCE, ELECTION_SAFETY");
    private static final String GIVEN_CODE = "lab4-shardkv/src/main/java/io/multiraft/shard/group/";
    private static final String QUORUM = "solutions/src/main/java/io/multiraft/solutions/lab1/Quorum.java";

    @TempDir
    private Path folder;

    private final PatchedReference reference = new PatchedReference(PatchFixture.home());

    private PatchFile read(String text) throws IOException, BadPatchException {
        return PatchFile.read(PatchFixture.write(folder, "a", text), PatchFile.Kind.MUTANT);
    }

    private Map<Path, String> changedFiles(String text) throws IOException, BadPatchException {
        return reference.changedFiles(read(text), "lab1");
    }

    private void assertRejected(String text, String reason) {
        assertThatThrownBy(() -> changedFiles(text))
                .isInstanceOf(BadPatchException.class)
                .hasMessageContaining(reason);
    }

    private static String majorityDiff() throws IOException {
        return diff("Quorum.java", "members / 2 + 1", "members / 2");
    }

    private static Path quorumPath() {
        return PatchFixture.home().resolve(QUORUM);
    }

    @Test
    void allFieldsOfTheHeaderAreParsed() throws Exception {
        PatchFile patch = read(HEADER + majorityDiff());
        assertThat(patch.description()).isEqualTo("something is wrong");
        assertThat(patch.expected()).containsExactly(Property.VOTE_ONCE, Property.ELECTION_SAFETY);
        assertThat(patch.source()).isEqualTo("Raft §5.2");
        assertThat(patch.step()).isEqualTo("1A");
    }

    @Test
    void anIncompleteHeaderIsRejected() throws IOException {
        assertRejected(majorityDiff(), "has no header line \"bug:\"");
        assertRejected("bug: x\n" + majorityDiff(), "has no header line \"expected:\"");
        assertRejected("bug: x\nexpected:\n" + majorityDiff(), "has no header line \"expected:\"");
        assertRejected(HEADER + "bug: y\n" + majorityDiff(), "two header lines \"bug:\"");
        assertRejected(header("VOTE_TWICE") + majorityDiff(), "VOTE_TWICE, which is not a property");
    }

    @Test
    void aPatchChangesTheFilesItNames() throws Exception {
        Map<Path, String> changed =
                changedFiles(HEADER + majorityDiff() + diff("RaftLog.java", "return compactedIndex;", "return 0;"));
        assertThat(changed).hasSize(2);
        assertThat(changed.get(quorumPath()))
                .isEqualTo(Files.readString(quorumPath()).replace("members / 2 + 1", "members / 2"));
    }

    @Test
    void contextLinesMustMatchButLineNumbersNeedNot() throws Exception {
        String moved = majorityDiff().replaceAll("@@ -\\d+,(\\d+) \\+\\d+,(\\d+) @@", "@@ -2,$1 +2,$2 @@");
        assertThat(changedFiles(HEADER + moved).get(quorumPath())).contains("return members / 2;");
        assertRejected(
                HEADER + majorityDiff().replace(" members / 2 + 1;", " members / 3;"), "does not apply to " + QUORUM);
        assertRejected(
                HEADER + majorityDiff().replace("    static int majority", "    static int most"), "does not apply");
    }

    @Test
    void aHunkMayFollowDirectlyAfterOneThatRemovesManyLines() throws Exception {
        List<String> lines = Files.readAllLines(quorumPath());
        String removed = String.join("\n-", lines.subList(0, 9));
        String patch = "--- a/" + QUORUM + "\n+++ b/" + QUORUM + "\n@@ -1,9 +1,1 @@\n-" + removed + "\n+first\n"
                + "@@ -10,2 +2,2 @@\n " + lines.get(9) + "\n-" + lines.get(10) + "\n+second\n";
        assertThat(changedFiles(HEADER + patch).get(quorumPath()).lines())
                .startsWith("first", lines.get(9), "second", lines.get(11))
                .hasSize(lines.size() - 8);
    }

    @Test
    void emptyContextLinesMayLackTheirLeadingSpace() throws Exception {
        String text = diff("Quorum.java", "import java.util.Arrays;", "import java.util.Arrays; // sorts");
        assertThat(text).contains("\n \n");
        assertThat(changedFiles(HEADER + text.replace("\n \n", "\n\n"))).hasSize(1);
    }

    @Test
    void malformedDiffsAreRejected() throws IOException {
        assertRejected("", "contains no diff");
        assertRejected(HEADER, "contains no diff");
        assertRejected(HEADER + majorityDiff().replace("@@ -", "@@ - "), "has an invalid hunk header");
        assertRejected(
                HEADER + majorityDiff().replaceAll("@@ -(\\d+),\\d+ ", "@@ -$1,90 "),
                "whose number of lines does not match its header");
        assertRejected(
                HEADER + majorityDiff().replaceAll("@@ -(\\d+),\\d+ \\+(\\d+),\\d+", "@@ -$1,1 +$2,1"),
                "has a changed or context line outside of a hunk");
        assertRejected(HEADER + majorityDiff().substring(0, majorityDiff().indexOf("@@")), "no hunk for " + QUORUM);
        assertRejected(HEADER + majorityDiff() + majorityDiff(), "twice");
    }

    @Test
    void aPatchWithoutEffectIsRejected() throws IOException {
        String same = majorityDiff().replaceAll("(?m)^\\+ .*$", "+        return members / 2 + 1;");
        assertRejected(HEADER + same, "changes nothing");
    }

    @Test
    void onlyTheReferenceAndTheGivenCodeOfTheLabAndEarlierLabsMayBeChanged() throws IOException {
        assertRejected(
                HEADER + majorityDiff().replace(QUORUM, "lab1-raft/src/main/java/io/multiraft/lab1/Quorum.java"),
                "which is outside");
        assertRejected(
                HEADER + majorityDiff().replace(QUORUM, "solutions/src/main/java/../../../pom.xml"),
                "which is outside");
        assertRejected(HEADER + majorityDiff().replace("solutions/lab1", "solutions/lab2"), "not part of this lab");
        assertRejected(HEADER + majorityDiff().replace("Quorum.java", "Quorums.java"), "does not exist");
    }

    @Test
    void patchedGivenCodeAndItsDependentsAreLoadedByTheClassLoaderOfTheReference() throws Exception {
        String patch = diffOfPath(GIVEN_CODE + "GroupMultimap.java", "return itemsByGid.isEmpty();", "return false;");
        List<CompiledPackage> compiled = reference.compile(read(HEADER + patch), "lab4", folder.resolve("compiled"));
        assertThat(compiled).extracting(CompiledPackage::packageName).containsExactly("io.multiraft.solutions.lab4");

        CompiledLayers layers = new CompiledLayers(Map.of(Layer.SHARD, compiled.get(0)));
        ClassLoader loader = new Implementations(layers)
                .shard()
                .create(1, null, ShardOptions.DEFAULT)
                .getClass()
                .getClassLoader();
        assertThat(loader.loadClass("io.multiraft.shard.group.GroupMultimap").getClassLoader())
                .isSameAs(loader);
        assertThat(loader.loadClass("io.multiraft.shard.group.PendingDeletions").getClassLoader())
                .isSameAs(loader);
        assertThat(loader.loadClass("io.multiraft.shard.group.PeerRequests")).isSameAs(PeerRequests.class);
    }

    @Test
    void givenCodeThatOnlyTheGraderUsesCannotBePatched() throws Exception {
        String patch =
                diffOfPath("lab1-raft/src/main/java/io/multiraft/node/port/NodeRuntime.java", "package", " package");
        assertThatThrownBy(() -> reference.compile(read(HEADER + patch), "lab1", folder.resolve("compiled")))
                .isInstanceOf(BadPatchException.class)
                .hasMessageContaining("the reference does not use");
    }

    @Test
    void filesMayBeAddedButNotRenamed() throws Exception {
        String fresh = QUORUM.replace("Quorum", "Fresh");
        String newFile = "--- /dev/null\n+++ b/" + fresh + "\n@@ -0,0 +1,1 @@\n+// new\n";
        assertThat(changedFiles(HEADER + newFile))
                .containsEntry(PatchFixture.home().resolve(fresh), "// new\n");
        assertRejected(HEADER + newFile.replace("Fresh", "Quorum"), "exists already");
        assertRejected(HEADER + majorityDiff().replace("+++ b/" + QUORUM, "+++ b/" + fresh), "renames");
    }
}
