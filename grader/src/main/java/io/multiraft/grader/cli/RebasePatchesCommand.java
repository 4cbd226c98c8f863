// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRebase;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.Renames;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Rebases patches that were written for an older version of the reference onto the current version. */
@Command(
        name = "rebase-patches",
        headerHeading = "Example: ./lab rebase-patches HEAD --dir grader/src/test/mutants%n%n",
        description =
                "After the reference has changed, rewrite the patches of mutants or variants so that they apply again."
                        + " Patches with conflicts or compile errors are listed and left unchanged.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RebasePatchesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMIT", description = "The commit to which the patches still apply.")
    private String commit;

    @Option(names = "--dir", paramLabel = "DIR", description = "The patches, as DIR/LAB/ID.patch.", required = true)
    private Path patches;

    @Option(
            names = "--renames",
            paramLabel = "FILE",
            description =
                    "File with renamed identifiers, one per line: Type.member newName. It is needed only for names that"
                            + " occur in added lines of the patches, but nowhere else in the file that is patched.")
    private Path renames;

    @Option(names = "--variants", description = "The patches are correct variants, not mutants.")
    private boolean variants;

    @Override
    public Integer call() {
        List<PatchRepository.Entry> entries = new PatchRepository(patches).select(List.of("all"));
        PrintWriter out = spec.commandLine().getOut();
        int rewritten = 0;
        int failed = 0;
        try (PatchRebase rebase =
                new PatchRebase(LabHome.path(), commit, renames == null ? Renames.none() : Renames.read(renames))) {
            for (PatchRepository.Entry entry : entries) {
                PatchRebase.Result result =
                        rebase.rebase(entry, variants ? PatchFile.Kind.VARIANT : PatchFile.Kind.MUTANT);
                result.problems().forEach(problem -> out.println(entry.lab() + "/" + entry.id() + ": " + problem));
                failed += result.problems().isEmpty() ? 0 : 1;
                rewritten += result.problems().isEmpty() && result.changed() ? 1 : 0;
            }
        }
        out.println(entries.size() + " patches: " + rewritten + " rewritten, " + failed + " with problems");
        return failed == 0 ? ExitCode.OK : ExitCode.FAILURE;
    }
}
