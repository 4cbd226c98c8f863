// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.TimelinePage.Heading;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Writes failure pages, and opens them in Chromium. The tests are skipped if Chromium is not installed. */
@Tag("ci")
abstract class FailurePageTestBase {

    @AutoClose
    static Browser browser;

    final List<Timeline.Lane> lanes = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    final List<Timeline.SentMessage> messages = new ArrayList<>();
    final List<Timeline.Band> bands = new ArrayList<>();
    final List<Timeline.BucketChange> buckets = new ArrayList<>();
    final List<Timeline.Owner> owners = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeAll
    static void startTheBrowser(@TempDir Path profile) throws Exception {
        browser = Browser.start(profile);
    }

    @AfterEach
    final void thePageHasLoadedAndReportedNothing() {
        assertThat(browser.consoleMessages()).isEmpty();
        assertThat(browser.requestedUrls()).allMatch(url -> url.endsWith("/page.html"));
    }

    /** Adds an event, one millisecond after the last one. */
    final Event add(Integer lane, EventKind kind, String name) {
        events.add(Event.of(events.size() * 1_000L, events.size(), lane, kind, name));
        return events.getLast();
    }

    final Timeline timeline(Integer... keyEvents) {
        return new Timeline(lanes, events, messages, bands, List.of(), buckets, owners, List.of(keyEvents), 0, false);
    }

    final Path page() {
        return folder.resolve("page.html");
    }

    /** Returns how long opening the page has taken, in milliseconds. */
    final double open(Heading heading, Timeline timeline) throws Exception {
        TimelinePage.write(page(), heading, timeline);
        browser.consoleMessages().clear();
        browser.requestedUrls().clear();
        return browser.open(page().toUri());
    }
}
