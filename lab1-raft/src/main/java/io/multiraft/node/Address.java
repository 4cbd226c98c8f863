// SPDX-License-Identifier: Apache-2.0
package io.multiraft.node;

import java.util.Objects;

/**
 * The address of a node: {@code host:port} on a real network, any unique name in the simulator. Ordered by text.
 *
 * @param text the address as it appears in messages, commands and configurations
 */
public record Address(String text) implements Comparable<Address> {

    public Address {
        Objects.requireNonNull(text, "text");
        if (text.isBlank()) {
            throw new IllegalArgumentException("an address must not be blank");
        }
    }

    @Override
    public int compareTo(Address other) {
        return text.compareTo(other.text);
    }

    // equals and hashCode are written out, because the generated ones are slow until they are fully compiled
    @Override
    public boolean equals(Object other) {
        return other instanceof Address address && text.equals(address.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
