// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.SizeLimit;
import java.io.IOException;
import java.io.OutputStream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.ForwardingJavaFileObject;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;

/** Lets the compiler write classes only up to a total size. */
final class LimitedFileManager extends ForwardingJavaFileManager<JavaFileManager> {
    /** Counted in addition for each class, because even a small file occupies a whole block of the disk. */
    private static final int BLOCK_BYTES = 4_096;

    private final SizeLimit limit;

    LimitedFileManager(JavaFileManager files, SizeLimit limit) {
        super(files);
        this.limit = limit;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
            Location location, String className, JavaFileObject.Kind kind, FileObject sibling) throws IOException {
        return new ForwardingJavaFileObject<>(super.getJavaFileForOutput(location, className, kind, sibling)) {
            @Override
            public OutputStream openOutputStream() throws IOException {
                limit.add(BLOCK_BYTES);
                return limit.apply(super.openOutputStream());
            }
        };
    }
}
