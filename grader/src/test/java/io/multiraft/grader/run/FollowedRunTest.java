// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.testing.Browser;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** On the page of a real failure, a reader follows a key or a bucket, and sees what a wrong read contradicts. */
@Tag("ci")
class FollowedRunTest {
    @AutoClose
    private static Browser browser;

    @TempDir
    private Path home;

    @BeforeAll
    static void start(@TempDir Path profile) throws Exception {
        browser = Browser.start(profile);
        browser.emulate(1280, 18_000, true); // only the rows on the screen are drawn
    }

    private PlantedBug keepsOldCopy(String test) {
        return new PlantedBug(home, test, "Chunks", "bucket.clear\\(\\);", "");
    }

    private PlantedBug readsAtOnce(String test) {
        return new PlantedBug(
                home,
                test,
                "Replica",
                "raft.readIndex\\(",
                "if (raft.status().role() == io.multiraft.raft.Role.LEADER) {"
                        + " completeRead(request.command(), pendingRequest); return; } $0");
    }

    private void open(PlantedBug bug, ReportBudget budget) throws Exception {
        browser.open(bug.analyse(budget).page());
        browser.press("o"); // without the code, the labels have more room
    }

    /** Opens the page of a bug in the reference; see {@link PlantedBug}. */
    private void open(String test, String type, String correct, String wrong) throws Exception {
        open(new PlantedBug(home, test, type, correct, wrong), ReportBudget.PRIMARY);
    }

    /** The whole label of each row that {@code selector} finds. */
    private static List<String> rows(String selector) throws Exception {
        return browser.evaluate("""
                        [...document.querySelectorAll('%s .label')]
                          .map((label) => [...label.childNodes].map((line) => line.textContent).join(' '))""".formatted(selector))
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    /** The events of the run that apply a write to the key or change the status of the bucket, as "number words". */
    private static List<String> historyOf(PlantedBug bug, String key, int bucket) {
        return bug.timeline
                .path("events")
                .valueStream()
                .filter(event -> !event.has("appliedBefore"))
                .flatMap(event -> event.path("marks")
                        .valueStream()
                        .map(mark -> mark.path("text").asString())
                        .map(text -> text.replaceFirst(" \\(c\\d.*", "")) // only a recorded message names the client
                        .filter(text -> text.matches("applies .*(put|delete) " + key + "\\b.*")
                                || text.matches("group .* bucket " + bucket))
                        .map(text -> event.path("number") + " " + text))
                .toList();
    }

    @Test
    void aKeyAndItsBucketCanBeFollowed() throws Exception {
        PlantedBug bug = keepsOldCopy("aBucketThatReturnsHasTheWritesOfTheOwnersInBetween");
        open(bug, ReportBudget.PRIMARY);
        int bucket = bug.timeline.at("/story/bucket").asInt();
        String key = browser.text("#heading h1").replaceFirst(".* key \"(\\w+)\".*", "$1");
        List<String> history = historyOf(bug, key, bucket);
        long writes = history.stream().filter(line -> line.contains("applies")).count();
        assertThat(writes).isGreaterThan(2);

        browser.choose("#follow", "bucket:" + bucket);
        assertThat(rows(".event"))
                .anyMatch(row -> row.contains("sends Pull bucket " + bucket))
                .anyMatch(row -> row.matches(".*applies entry \\d+: data of bucket.*"))
                .filteredOn(row -> row.matches(".*applies entry \\d+: (put|delete) " + key + "\\b.*"))
                .hasSize((int) writes);

        browser.choose("#follow", "key:" + key);
        assertThat(rows(".event"))
                .anyMatch(row -> row.contains("freezes bucket " + bucket))
                .noneMatch(row -> row.contains("append k"))
                .filteredOn(row -> row.matches(".*applies entry \\d+: (put|delete) " + key + "\\b.*"))
                .hasSize((int) writes);

        JsonNode freeze = bug.timeline
                .path("buckets")
                .valueStream()
                .filter(change -> change.path("bucket").asInt() == bucket
                        && change.path("status").asString().equals("frozen"))
                .findFirst()
                .orElseThrow();
        browser.click("[data-event='" + freeze.path("event") + "'] circle");
        assertThat(browser.texts(".owners .chip"))
                .startsWith("SERVING", "FROZEN")
                .hasSizeLessThanOrEqualTo(3);
        assertThat(browser.texts(".owners tr + tr > th"))
                .as("no version of the future")
                .last()
                .asString()
                .isEqualTo(freeze.path("version").asString());
    }

    /** Follows {@code key} with all changes, and returns for each write that has a row its number and the value afterwards. */
    private static List<String> followWritesTo(String key) throws Exception {
        browser.choose("#follow", "key:" + key);
        browser.press("2");
        List<String> writes = new ArrayList<>();
        for (JsonNode row :
                browser.evaluate("[...document.querySelectorAll('.event.apply')].map((row) => row.dataset.event)")) {
            browser.click("[data-event='" + row.asString() + "'] circle");
            if (browser.text("#panel .marks").matches(".*applies entry \\d+: (put|delete) " + key + "\\b.*")) {
                writes.add(
                        browser.text("#panel .when") + ": " + browser.text("#panel [data-part='value:" + key + "']"));
            }
        }
        return writes;
    }

    @Test
    void aKeyHasTheSameWritesAndValuesIfTheMiddleOfTheRunIsLeftOut() throws Exception {
        PlantedBug bug = keepsOldCopy("aBucketThatReturnsHasTheWritesOfTheOwnersInBetween");
        open(bug, ReportBudget.PRIMARY);
        int bucket = bug.timeline.at("/story/bucket").asInt();
        String key = browser.text("#heading h1").replaceFirst(".* key \"(\\w+)\".*", "$1");
        List<String> history = historyOf(bug, key, bucket);
        List<String> writes = followWritesTo(key);
        assertThat(writes).hasSizeGreaterThan(2).anyMatch(write -> write.contains(key + " = "));

        open(bug, new ReportBudget(400, ReportBudget.PRIMARY.shrinking()));

        assertThat(browser.text("#heading > dl")).contains("are left out");
        assertThat(bug.timeline.path("events"))
                .as("a write is among the events that are left out")
                .anyMatch(event -> event.path("kind").asString().equals("earlier")
                        && event.path("facts").has("value:" + key));
        assertThat(historyOf(bug, key, bucket)).isEqualTo(history);
        assertThat(followWritesTo(key)).isEqualTo(writes);
    }

    @Test
    void aShortenedRowShowsTheEndOfAValueThatWasAppendedTwice() throws Exception {
        open("commandsTakeEffectOnceUnderRandomFaults", "Sessions", "sequence > session", "sequence >= session");
        browser.press("o"); // with the code, the labels are shortened

        assertThat(rows(".key"))
                .as("no value lacks its closing quote")
                .noneMatch(row -> row.matches("(?s).*stores \\w+ = \"[^\"]*"))
                .anyMatch(row -> row.contains(" = \"…"));
    }

    @Test
    void bothExecutionsAreMarkedAndNoRefusedPutLooksLikeOne() throws Exception {
        open("noWriteIsLostWhileBucketsMoveUnderRandomFaults", "Chunks", "chunk.addSessions\\(next\\);", "");
        browser.press("o"); // with the code, the labels are shortened
        Matcher twice =
                Pattern.compile("(?s)\"(\\w+)\".*?index (\\d+).*?index (\\d+)").matcher(browser.text("#heading > dl"));
        assertThat(twice.find()).isTrue();
        String key = twice.group(1);

        assertThat(rows(".key"))
                .anyMatch(row -> row.contains("applies entry " + twice.group(2) + ":"))
                .anyMatch(row -> row.contains("applies entry " + twice.group(3) + ":"));
        assertThat(browser.texts("#panel .data .fact"))
                .as("the data at the mistake")
                .anyMatch(fact -> fact.startsWith(key + " = "))
                .anyMatch(fact -> fact.startsWith("session "));

        browser.choose("#follow", "key:" + key);
        assertThat(rows(".without-effect"))
                .anyMatch(row -> row.contains("wrong group"))
                .allMatch(row -> row.contains("replies to") || row.contains("unchanged"));
        browser.press("2");
        assertThat(rows(".event")).noneMatch(row -> row.contains("wrong group"));
    }

    @Test
    void aDeleteThatDoesNothingIsMarkedAndNoWriteToAnotherKeyIs() throws Exception {
        open("commandsTakeEffectOnceUnderRandomFaults", "Store", "state.delete\\(key\\);", "");
        String key = browser.text("#follow optgroup option").substring("key ".length());

        assertThat(rows(".key"))
                .anyMatch(row -> row.contains("delete " + key) && row.contains("leaves " + key + " unchanged"))
                .allMatch(row -> row.contains(key));
        assertThat(rows(".event")).noneMatch(row -> row.matches("c\\d.*its log.*"));
    }

    @Test
    void theFirstChunkTheLastWriteAndTheWrongReadAreMarked() throws Exception {
        open(keepsOldCopy("noWriteIsLostWhenLeadersCrashAtCriticalMoments"), ReportBudget.PRIMARY);

        assertThat(rows(".key"))
                .anyMatch(row -> row.contains("delete d"))
                .anyMatch(row -> row.matches(".*applies entry \\d+: first chunk.*"));
        assertThat(rows(".key.wrong")).singleElement().asString().contains("✗ get d");
        assertThat(browser.texts(".commands tr"))
                .anyMatch(row -> row.contains("delete d"))
                .last()
                .asString()
                .contains("✗", "get d");
    }

    @Test
    void transactionsThatContradictEachOtherHaveADiagramAndAreListedTogether() throws Exception {
        open(
                "overlappingTransactionsAreSerializable",
                "TransactionParticipant",
                "keys = keysOf\\(request\\);(\\s+keys.forEach)",
                "keys = List.copyOf(buffer.writes().keySet());$1");

        assertThat(rows(".key")).anyMatch(row -> row.contains("✗"));
        assertThat(browser.texts(".commands table > tr")).hasSize(2).allMatch(row -> row.startsWith("✗"));
    }

    @Test
    void theFirstSentenceOfAFindingIsItsViolationAndHasNoLongValue() {
        for (String test : List.of(
                "eachCommandTakesEffectOnceInEveryOrderOfDuplicates", "clientsWithSimilarIdsHaveSeparateSessions")) {
            PlantedBug bug = new PlantedBug(home, test, "Sessions", "sequence > session", "sequence >= session");

            assertThat(bug.outcome.facts().shownSentences().get(0))
                    .contains("must have the value", ", but ")
                    .hasSizeLessThan(300);
        }
    }

    @Test
    void aStaleReadIsRedAndFollowsTheWriteThatItMisses() throws Exception {
        open(readsAtOnce("aPausedLeaderOrOneWithASlowClockReturnsNoStaleReads"), ReportBudget.PRIMARY);
        int value = Integer.parseInt(browser.text("#heading h1").replaceFirst(".*put of \"(\\d)\".*", "$1"));

        assertThat(rows(".key"))
                .anyMatch(row -> row.contains("put k " + value + " → done"))
                .noneMatch(row -> row.contains("put k " + (value - 1)));
        assertThat(rows(".key.wrong")).singleElement().asString().contains("✗ get k → \"" + (value - 1));
        assertThat(browser.text("#panel h2")).contains("get k");
    }

    @Test
    void theReadThatTheFindingNamesIsRedAndNotTheLastOne() throws Exception {
        open(readsAtOnce("readsWriteNothingToTheLogAndWaitForNoTimer"), ReportBudget.PRIMARY);

        assertThat(browser.text("#heading h1")).contains("a read from c1,");
        assertThat(rows(".wrong")).singleElement().asString().containsPattern("c1 +✗ get k");
    }
}
