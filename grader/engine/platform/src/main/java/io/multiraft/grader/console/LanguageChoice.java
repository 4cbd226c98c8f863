// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.console;

import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the reader's language: that of {@code --lang}, else that of {@code LAB_LANG}, else that of the system. */
public final class LanguageChoice {
    /** The option, which every command accepts. */
    public static final String OPTION = "--lang";

    private static final String VARIABLE = "LAB_LANG";

    /** The primary language in a language identifier of Windows. */
    private static final int PRIMARY_LANGUAGE = 0x3FF;

    private static final int LANG_CHINESE = 0x04;

    private LanguageChoice() {}

    /**
     * Selects the language, and returns the arguments without the option. This precedes their parsing, whose errors and
     * help already need the language.
     *
     * @throws IllegalArgumentException if the option or the variable names no known language
     */
    public static String[] select(String... arguments) {
        List<String> rest = new ArrayList<>();
        String named = null;
        int next = 0;
        while (next < arguments.length) {
            String argument = arguments[next++];
            if (rest.contains("--") || !(argument + "=").startsWith(OPTION + "=")) {
                rest.add(argument);
            } else if (argument.equals(OPTION)) {
                named = next < arguments.length ? arguments[next++] : "";
            } else {
                named = argument.substring(OPTION.length() + 1);
            }
        }
        String variable = System.getenv().getOrDefault(VARIABLE, "");
        if (System.getProperty(Language.PROPERTY) == null) { // otherwise, the parent process has chosen
            Language.named(variable).orElseGet(LanguageChoice::ofSystem).select();
            if (named == null && !variable.isBlank()) {
                parse(VARIABLE, variable).select();
            }
        }
        if (named != null) {
            parse(OPTION, named).select();
        }
        return rest.toArray(String[]::new);
    }

    private static Language parse(String source, String name) {
        List<String> codes = Stream.of(Language.values()).map(Language::code).toList();
        return Language.named(name)
                .orElseThrow(() -> new IllegalArgumentException(Text.format(
                        "usage.unknown-language",
                        source,
                        name.replaceAll("\\p{Cc}", "?"),
                        Text.join("text.join.or", codes))));
    }

    /** Java's default locale does not tell, because the launcher sets it to English. */
    private static Language ofSystem() {
        if (!Console.IS_WINDOWS) {
            return ofLocale(System.getenv());
        }
        boolean isChinese = Kernel32.LIBRARY
                .map(windows -> (windows.GetUserDefaultUILanguage() & PRIMARY_LANGUAGE) == LANG_CHINESE)
                .orElseGet(() -> Objects.equals(System.getProperty("native.encoding"), "GBK"));
        return isChinese ? Language.CHINESE : Language.ENGLISH;
    }

    /**
     * The language of messages according to POSIX and GNU gettext. If the script {@code lab} has to replace the locale,
     * it leaves the user's in {@code LAB_LOCALE}.
     */
    static Language ofLocale(Map<String, String> environment) {
        Optional<String> locale = Stream.of("LAB_LOCALE", "LC_ALL", "LC_MESSAGES", "LANG")
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .filter(value -> !value.matches("(C|POSIX)(\\..*)?"));
        return locale.stream()
                .flatMap(name -> Stream.of((environment.getOrDefault("LANGUAGE", "") + ":" + name).split(":", -1)))
                .flatMap(name -> Language.named(name).stream())
                .findFirst()
                .orElse(Language.ENGLISH);
    }
}
