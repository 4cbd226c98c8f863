// SPDX-License-Identifier: Apache-2.0
package io.multiraft.lab4;

import com.google.protobuf.ByteString;
import io.multiraft.node.Address;
import java.util.ArrayList;
import java.util.List;

/** Reads what an {@link Encoder} has written. */
final class Decoder {
    private final ByteString input;
    private int position;

    Decoder(ByteString input) {
        this.input = input;
    }

    long number() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = input.byteAt(position++);
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    int smallNumber() {
        return (int) number();
    }

    boolean flag() {
        return number() != 0;
    }

    ByteString bytes() {
        int length = smallNumber();
        position += length;
        return input.substring(position - length, position);
    }

    List<Address> addresses() {
        List<Address> addresses = new ArrayList<>();
        for (int left = smallNumber(); left > 0; left--) {
            addresses.add(new Address(bytes().toStringUtf8()));
        }
        return List.copyOf(addresses);
    }
}
