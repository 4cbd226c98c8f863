// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cli;

import io.multiraft.grader.load.Release;
import io.multiraft.grader.text.Text;
import picocli.CommandLine.IVersionProvider;

/** What {@code --version} prints. */
final class Build implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {
            Text.format("cli.version", Release.current().describe(), System.getProperty("java.version"))
        };
    }
}
