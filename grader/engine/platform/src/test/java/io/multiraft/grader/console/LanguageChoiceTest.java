// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.multiraft.grader.text.Language;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LanguageChoiceTest {
    @BeforeEach
    void inheritEnglish() {
        Language.ENGLISH.select();
    }

    @AfterEach
    void forgetTheLanguage() {
        System.clearProperty(Language.PROPERTY);
    }

    @Test
    void theOptionMayStandAnywhereBeforeTwoDashes() {
        assertThat(LanguageChoice.select("--lang", "zh_CN.UTF-8", "kv", "put", "--", "--lang", "en"))
                .containsExactly("kv", "put", "--", "--lang", "en");
        assertThat(Language.current()).isEqualTo(Language.CHINESE);
        assertThat(LanguageChoice.select("grade", "--lang=EN", "--language")).containsExactly("grade", "--language");
        assertThat(Language.current()).isEqualTo(Language.ENGLISH);
    }

    @Test
    void anUnknownOrMissingLanguageIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LanguageChoice.select("--lang", "fr"))
                .withMessage("\"fr\" is not a language of the grader: set --lang to en or zh");
        assertThatIllegalArgumentException().isThrownBy(() -> LanguageChoice.select("grade", "--lang"));
    }

    @Test
    void theLocaleIsReadAsGettextReadsIt() {
        assertThat(List.of(
                        Map.of("LANG", "zh_CN.GBK", "LC_ALL", ""),
                        Map.of("LANG", "en_US.UTF-8", "LC_MESSAGES", "zh_TW.UTF-8"),
                        Map.of("LANG", "en_US.UTF-8", "LANGUAGE", "fr:zh_CN:en"),
                        Map.of("LC_ALL", "C.UTF-8", "LAB_LOCALE", "zh_CN.UTF-8")))
                .allMatch(environment -> LanguageChoice.ofLocale(environment) == Language.CHINESE);
        assertThat(List.of(
                        Map.<String, String>of(),
                        Map.of("LANG", "de_DE.UTF-8"),
                        Map.of("LANG", "zh_CN.UTF-8", "LANGUAGE", "zh_CN", "LC_ALL", "C")))
                .allMatch(environment -> LanguageChoice.ofLocale(environment) == Language.ENGLISH);
    }
}
