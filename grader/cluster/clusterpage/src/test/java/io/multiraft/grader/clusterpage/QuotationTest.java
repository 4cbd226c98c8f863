// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuotationTest {
    @ParameterizedTest
    @EnumSource(Language.class)
    void aValueIsShownAsItIsStored(Language language) {
        String value = " a   b中c 文 {key} \\n，。 ";

        assertThat(Text.of("clusterpage.found", Quotation.of("k"), Quotation.of(value))
                        .in(language))
                .contains(value);
    }

    @Test
    void aCutAndEscapesAreStated() {
        assertThat(Quotation.of("😀".repeat(300)))
                .hasToString("\"" + "😀".repeat(200) + "\"… (the first 200 of 300 characters)");
        assertThat(Quotation.of("a\n\\n\0")).hasToString("\"a\\n\\\\n\\u0000\" (with escapes)");
        assertThat(Quotation.of(ByteString.fromHex("61ff"))).hasToString("\"a\\377\" (2 bytes, with escapes)");
    }
}
