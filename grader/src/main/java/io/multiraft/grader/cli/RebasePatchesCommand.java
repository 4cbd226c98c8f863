// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.launcher.ExitCode;
import io.multiraft.grader.launcher.LabHome;
import io.multiraft.grader.mutants.PatchFile;
import io.multiraft.grader.mutants.PatchRebase;
import io.multiraft.grader.mutants.PatchRepository;
import io.multiraft.grader.mutants.Renames;
import io.multiraft.grader.options.Subcommand;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebases patches that were written for an older version of the reference onto the current version. */
@Command(name = "rebase-patches")
final class RebasePatchesCommand extends Subcommand {
    @Parameters(paramLabel = "COMMIT", descriptionKey = "COMMIT")
    private String commit;

    @Option(names = "--dir", paramLabel = "DIR")
    private Path patches;

    @Option(names = "--renames", paramLabel = "FILE")
    private Path renames;

    @Option(names = "--variants")
    private boolean variants;

    @Override
    public Integer call() {
        List<PatchRepository.Entry> entries =
                MutantsCommand.patchesIn(patches, variants).select(List.of("all"));
        PatchFile.Kind kind = variants ? PatchFile.Kind.VARIANT : PatchFile.Kind.MUTANT;
        int rewritten = 0;
        int failed = 0;
        try (PatchRebase rebase =
                new PatchRebase(LabHome.path(), commit, renames == null ? Renames.none() : Renames.read(renames))) {
            for (PatchRepository.Entry entry : entries) {
                String name = entry.lab() + "/" + entry.id();
                PatchRebase.Result result = rebase.rebase(entry, kind);
                result.problems().forEach(problem -> printLine(name + ": " + problem));
                if (result.problems().isEmpty()) {
                    if (result.changed()) {
                        printLine(name + ": rewritten");
                        rewritten++;
                    }
                } else {
                    failed++;
                }
            }
        }
        printLine(entries.size() + " patches: " + rewritten + " rewritten, " + failed + " with problems");
        return failed == 0 ? ExitCode.OK : ExitCode.FAILURE;
    }
}
