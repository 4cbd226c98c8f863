// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import java.nio.file.Path;

/** Opens storages with the pure-Java LevelDB, even if the native one is available. */
public final class PureJavaLevelDb {
    private PureJavaLevelDb() {}

    /** Like {@link LevelDbStorage#open}. */
    public static LevelDbStorage open(Path path, NodeIdentity identity) throws DataDirectoryException {
        return LevelDbStorage.open(
                path,
                identity,
                warning -> {},
                LevelDb.pureJavaFactory(),
                LevelDbStorage.Limits.DEFAULT,
                Background.THREADS);
    }
}
