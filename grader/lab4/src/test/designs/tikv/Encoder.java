// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import java.util.Arrays;
import java.util.List;

/** Writes variable-length numbers and length-prefixed bytes, which {@link Decoder} reads. */
final class Encoder {
    private byte[] buffer = new byte[64];
    private int size;

    Encoder number(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
        return this;
    }

    Encoder flag(boolean value) {
        return number(value ? 1 : 0);
    }

    Encoder bytes(ByteString value) {
        number(value.size());
        reserve(value.size());
        System.arraycopy(value.toByteArray(), 0, buffer, size, value.size());
        size += value.size();
        return this;
    }

    Encoder addresses(List<Address> addresses) {
        number(addresses.size());
        addresses.forEach(address -> bytes(ByteString.copyFromUtf8(address.text())));
        return this;
    }

    ByteString finish() {
        return ByteString.copyFrom(buffer, 0, size);
    }

    private void reserve(int bytes) {
        if (size + bytes > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(2 * buffer.length, size + bytes));
        }
    }
}
