// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.testing.Browser;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lanes of groups, in a browser. */
@Tag("ci")
class GroupLanesTest {
    private static final String COMMAND =
            "applies entry 5: append a-rather-long-key \"a value that is quite long, too\" (c1 #7)";

    @AutoClose
    private static Browser browser;

    @TempDir
    private Path folder;

    private final List<Event> events = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException, InterruptedException {
        browser = Browser.start(profile);
        browser.emulate(1280, 720, true);
    }

    @AfterEach
    void thePageHadNoError() {
        assertThat(browser.consoleMessages()).isEmpty();
    }

    /** The three servers of the first group apply the same entry. */
    @BeforeEach
    void addEvents() {
        for (int lane = 0; lane < 3; lane++) {
            Event event = new Event();
            event.lane = lane;
            event.kind = EventKind.TASK;
            event.name = "apply";
            event.appliedBefore = lane > 0;
            event.mark(MarkKind.APPLY, COMMAND);
            events.add(event);
        }
        Event end = new Event();
        end.kind = EventKind.END;
        events.add(end);
    }

    private void open(String step, int marked, String... servers) throws IOException, InterruptedException {
        List<Lane> lanes = Stream.of(servers)
                .map(name -> new Lane(name, name.contains("-") ? name.substring(0, 2) : "", "server"))
                .toList();
        Timeline.Story story = step.startsWith("4") ? new Timeline.Story(marked, null, null, true, null) : null;
        Path page = folder.resolve("run.html");
        TimelinePage.write(
                page,
                new TimelinePage.Heading(
                        true, "HANDOVER", "", "facts", null, null, step, "a test", List.of(), false, null),
                Timeline.ofEvents(lanes, events).with(List.of(marked), story));
        browser.open(page.toUri());
    }

    private void openTwoGroups(int marked) throws IOException, InterruptedException {
        open("4B", marked, "g1-1", "g1-2", "g1-3", "g2-1", "g2-2", "g2-3");
    }

    @Test
    void aGroupIsOneLaneAndACommandOneRowUntilAClickOpensIt() throws IOException, InterruptedException {
        openTwoGroups(0);
        assertThat(browser.texts(".lane")).as("the other group takes no part").containsExactly("g1");
        assertThat(browser.texts("#marked button")).containsExactly("1");
        assertThat(String.join(" ", browser.texts(".key .outcome"))).isEqualTo(COMMAND);

        browser.press("3");
        assertThat(browser.texts(".lane")).containsExactly("g1", "g2");
        assertThat(browser.texts(".event.apply")).hasSize(1);

        browser.click("[data-group=g1]");
        assertThat(browser.texts(".lane")).containsExactly("g1-1", "g1-2", "g1-3", "g2");
        assertThat(browser.texts(".event.apply")).hasSize(3);

        browser.press("Enter");
        assertThat(browser.texts(".lane")).containsExactly("g1", "g2");
    }

    @Test
    void aGroupIsOpenIfTheStoryIsAboutOneReplica() throws IOException, InterruptedException {
        openTwoGroups(2);

        assertThat(browser.texts(".lane")).containsExactly("g1-1", "g1-2", "g1-3");
    }

    @Test
    void aGroupIsOpenIfTheStoryHasAnOldLeader() throws IOException, InterruptedException {
        events.get(1).isDeposed = true;
        events.get(1).appliedBefore = false;
        openTwoGroups(1);

        assertThat(browser.texts(".lane")).containsExactly("g1-1", "g1-2", "g1-3");
    }

    @Test
    void theConfigServersOfLab3AreAGroup() throws IOException, InterruptedException {
        open("3C", 0, "n1", "n2", "n3");

        assertThat(browser.texts(".lane")).containsExactly("cfg");
    }
}
