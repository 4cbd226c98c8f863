// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.text;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A language of the {@link Catalogue}. It decides only how messages are shown: whatever is hashed, compared or stored
 * is a {@link Text}, or its English words.
 */
public enum Language {
    ENGLISH("en", "en"),
    CHINESE("zh", "zh-CN");

    /** The system property with the code of the {@link #current} language. Child processes inherit it. */
    public static final String PROPERTY = "lab.lang";

    private final String code;
    private final String tag;

    Language(String code, String tag) {
        this.code = code;
        this.tag = tag;
    }

    /** The language of the person who reads the output of this process; English until another one is selected. */
    public static Language current() {
        return CHINESE.code.equals(System.getProperty(PROPERTY)) ? CHINESE : ENGLISH;
    }

    /** The language of a name such as {@code zh}, {@code zh-CN} or {@code zh_CN.UTF-8}; empty if there is none. */
    public static Optional<Language> named(String name) {
        String code = name.strip().toLowerCase(Locale.ROOT).replaceFirst("[-_.@].*", "");
        return Stream.of(values()).filter(each -> each.code.equals(code)).findFirst();
    }

    /** Makes this the {@link #current} language. */
    public void select() {
        System.setProperty(PROPERTY, code);
    }

    /** The value of the option {@code --lang}. */
    public String code() {
        return code;
    }

    /** The value of the attribute {@code lang} of a web page. */
    public String tag() {
        return tag;
    }

    /** What follows the name of an area in the name of its file. */
    public String suffix() {
        return this == ENGLISH ? "" : "_" + code;
    }
}
