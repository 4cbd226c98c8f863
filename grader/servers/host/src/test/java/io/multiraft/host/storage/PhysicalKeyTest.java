// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import java.util.Arrays;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class PhysicalKeyTest {
    @Property(seed = "1")
    void keysAreOrderedAsUnsignedBytes(
            @ForAll @Size(max = 20) byte[] prefix,
            @ForAll @Size(max = 12) byte[] oneSuffix,
            @ForAll @Size(max = 12) byte[] otherSuffix) {
        byte[] one = Bytes.concat(prefix, oneSuffix);
        byte[] other = Bytes.concat(prefix, otherSuffix);

        assertThat(Integer.signum(PhysicalKey.wrap(one).compareTo(PhysicalKey.wrap(other))))
                .isEqualTo(Integer.signum(Arrays.compareUnsigned(one, other)));
    }
}
