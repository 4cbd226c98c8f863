// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.describe.MarkKind;
import io.multiraft.grader.timeline.Timeline.Event;
import io.multiraft.grader.timeline.Timeline.Lane;
import io.multiraft.grader.timeline.TimelinePage.Heading;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lanes of groups, in a browser. */
class GroupLanesTest extends FailurePageTestBase {
    private static final String COMMAND =
            "applies entry 5: append a-rather-long-key \"a value that is quite long, too\" (c1 #7)";

    /** The three servers of the first group apply the same entry. */
    @BeforeEach
    void addEvents() throws Exception {
        browser.emulate(1280, 720, true);
        for (int lane = 0; lane < 3; lane++) {
            Event event = add(lane, EventKind.TASK, "apply");
            event.appliedBefore = lane > 0;
            event.mark(MarkKind.APPLY, COMMAND);
        }
        add(null, EventKind.END, null);
    }

    private void open(String step, int marked, String... servers) throws Exception {
        for (String name : servers) {
            lanes.add(new Lane(name, name.contains("-") ? name.substring(0, 2) : "", "server"));
        }
        Timeline.Story story = step.startsWith("4") ? new Timeline.Story(marked, null, null, true, null) : null;
        Heading heading =
                new Heading(true, "HANDOVER", "", "facts", null, null, step, "a test", List.of(), false, null);
        open(heading, timeline().with(List.of(marked), story));
    }

    private void openTwoGroups(int marked) throws Exception {
        open("4B", marked, "g1-1", "g1-2", "g1-3", "g2-1", "g2-2", "g2-3");
    }

    @Test
    void aGroupIsOneLaneAndACommandOneRowUntilAClickOpensIt() throws Exception {
        openTwoGroups(0);
        assertThat(browser.texts(".lane")).as("the other group takes no part").containsExactly("g1");
        assertThat(browser.texts("#marked button")).containsExactly("A");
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
    void aGroupIsOpenIfTheStoryIsAboutOneReplica() throws Exception {
        openTwoGroups(2);

        assertThat(browser.texts(".lane")).containsExactly("g1-1", "g1-2", "g1-3");
    }

    @Test
    void aGroupIsOpenIfTheStoryHasAnOldLeader() throws Exception {
        events.get(1).isDeposed = true;
        events.get(1).appliedBefore = false;
        openTwoGroups(1);

        assertThat(browser.texts(".lane")).containsExactly("g1-1", "g1-2", "g1-3");
    }

    @Test
    void theConfigServersOfLab3AreAGroup() throws Exception {
        open("3C", 0, "n1", "n2", "n3");

        assertThat(browser.texts(".lane")).containsExactly("cfg");
    }
}
