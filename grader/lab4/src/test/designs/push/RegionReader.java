// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.service.StateReader;
import io.multiraft.storage.Cursor;
import java.util.Optional;

/** Shows one region to the store, as if it were the whole state. */
class RegionReader implements StateReader {
    final Region region;
    private final StateReader whole;

    RegionReader(StateReader whole, Region region) {
        this.whole = whole;
        this.region = region;
    }

    @Override
    public Optional<ByteString> get(ByteString key) {
        return whole.get(region.key(key));
    }

    @Override
    public Cursor scan(ByteString from, ByteString to) {
        return region.scan(whole, from, to);
    }

    @Override
    public Cursor sessions(long scope, ByteString from) {
        return whole.sessions(scope, from);
    }
}
