// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.load;

import io.multiraft.grader.files.SizeLimit;
import io.multiraft.grader.text.Text;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.ForwardingJavaFileObject;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;

/** Lets the compiler write classes only up to a total size, and only with names of limited length. */
final class LimitedFileManager extends ForwardingJavaFileManager<JavaFileManager> {
    /**
     * Counted in addition for each class and each folder, because even a small one occupies a whole block of the disk.
     */
    private static final int BLOCK_BYTES = 4_096;

    /** The name of a class, including its package, becomes a path, whose length the file system limits. */
    private static final int MAX_NAME_BYTES = 200;

    private final SizeLimit limit;
    private final Set<String> packages = new HashSet<>();

    LimitedFileManager(JavaFileManager files, SizeLimit limit) {
        super(files);
        this.limit = limit;
    }

    /** Remembers the package of a class and all packages above it. Returns how many of them need a new folder. */
    private int addPackagesOf(String className) {
        int before = packages.size();
        int end = className.lastIndexOf('.');
        while (end > 0 && packages.add(className.substring(0, end))) {
            end = className.lastIndexOf('.', end - 1);
        }
        return packages.size() - before;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
            Location location, String className, JavaFileObject.Kind kind, FileObject sibling) throws IOException {
        if (className.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            // the compiler reports this as an error in the source file
            throw new IOException(Text.english("load.class-name-too-long", MAX_NAME_BYTES));
        }
        return new ForwardingJavaFileObject<>(super.getJavaFileForOutput(location, className, kind, sibling)) {
            @Override
            public OutputStream openOutputStream() throws IOException {
                limit.add(BLOCK_BYTES * (1L + addPackagesOf(className)));
                return limit.apply(super.openOutputStream());
            }
        };
    }
}
