// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;

/** The layout of the state: local metadata comes first, and the data of all regions last. */
final class StoreKeys {
    static final ByteString CONFIG = ByteString.copyFromUtf8("\1c");
    static final ByteString PEERS_START = ByteString.copyFromUtf8("\1p");
    static final ByteString PEERS_END = ByteString.copyFromUtf8("\1q");
    private static final ByteString DATA = ByteString.copyFromUtf8("z");

    private StoreKeys() {}

    static ByteString peer(int regionId) {
        return PEERS_START.concat(id(regionId));
    }

    static ByteString dataStart(int regionId) {
        return DATA.concat(id(regionId));
    }

    static ByteString dataEnd(int regionId) {
        return dataStart(regionId + 1);
    }

    private static ByteString id(int regionId) {
        return ByteString.copyFrom(new byte[] {(byte) (regionId >>> 16), (byte) (regionId >>> 8), (byte) regionId});
    }
}
