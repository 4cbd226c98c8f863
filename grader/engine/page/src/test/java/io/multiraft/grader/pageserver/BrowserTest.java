// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.pageserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.testing.Tab;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the tests of all pages rely on. */
@Tag("ci")
class BrowserTest {
    @AutoClose
    private static Browser browser;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(@TempDir Path profile) throws Exception {
        browser = Browser.start(profile);
    }

    private URI page(String body) throws Exception {
        String html = "<!DOCTYPE html><meta charset=utf-8><body data-ready=true><p id=log></p>" + body;
        return Files.writeString(folder.resolve("page.html"), html).toUri();
    }

    @ParameterizedTest
    @ValueSource(strings = {"null.x", "Promise.reject(new Error())", "console.error(1)"})
    void aScriptErrorFailsTheTest(String script) throws Exception {
        browser.open(page("<button onclick='" + script + "'>x</button>"));

        assertThatThrownBy(() -> browser.click("button")).hasMessageContaining("script error");
    }

    @Test
    void keysAndClicksHaveTheEffectsThatTheBrowserGivesThem() throws Exception {
        browser.open(page("""
                <input type=search value=old onsearch="log.append(`[${value}]`)">
                <select onchange="log.append(value)"><option>a<option>b<option>c</select>
                <button style="margin-top: 200vh" onclick="log.append(event.detail)">x</button>"""));

        browser.fill("input", "A+ 键");
        browser.press("Enter");
        browser.press("Escape");
        browser.choose("select", "c");
        browser.doubleClick("button");

        assertThat(browser.text("#log")).isEqualTo("[A+ 键][]c12");
    }

    @Test
    void whatIsCutOffCannotBeReached() throws Exception {
        browser.open(page("""
                <div style="height: 50px; overflow: hidden"><p id=cut style="margin-top: 99px">x</div>
                <div style="height: 50px; overflow: auto"><p id=far style="margin-top: 99px">x</div>"""));

        assertThat(browser.isReachable("#cut")).isFalse();
        assertThat(browser.isOnScreen("#far")).isFalse();
        assertThat(browser.isReachable("#far")).isTrue();
        assertThat(browser.isOnScreen("#far")).isTrue();
    }

    @Test
    void eachTabHasItsOwnPageAndHistory() throws Exception {
        URI page = page("<a href=#next onclick='log.append(1)'>x</a>");
        browser.open(page);
        try (Tab second = browser.newTab()) {
            second.open(page);
            browser.awaitTrue("document.hidden");
            second.click("a");
            second.back();
            assertThat(second.evaluate("location.hash + log.textContent").asString())
                    .isEqualTo("1");
            assertThat(browser.text("#log")).isEmpty();
            second.forward();
            second.reload();
            assertThat(second.evaluate("location.hash + log.textContent").asString())
                    .isEqualTo("#next");
        }
    }
}
