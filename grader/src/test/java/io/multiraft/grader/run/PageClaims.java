// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.run;

import io.multiraft.grader.text.Catalogue;
import io.multiraft.grader.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * What each sentence about an event claims, in terms of the recorded state. A sentence that is not listed here accuses
 * the code, or is new; neither may pass on a run of the reference.
 */
final class PageClaims {
    static final String VOTED_FOR_FIELD = "RaftNode.votedFor";

    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** These marks quote a call, its result, a fault or the disk, and conclude nothing. */
    private static final Set<String> QUOTATIONS = Set.of("call", "result", "restart");

    private static final Set<String> ABOUT_END_OF_LOG = Set.of("append", "truncate");

    record Verdict(String key, boolean holds) {}

    /** An event of {@code node}, with its messages, and the state of the node before and after it. */
    record Observation(
            String node, JsonNode event, JsonNode received, List<JsonNode> sent, JsonNode before, JsonNode after) {
        boolean is(String part, String value) {
            return after.path(part).asString().equals(value);
        }

        long growthOf(String part) {
            return after.path(part).asLong() - before.path(part).asLong();
        }

        long growthOfLog() {
            return lastIndexIn(after) - lastIndexIn(before);
        }

        boolean isStart() {
            return event.path("kind").asString().equals("start");
        }

        /** A crash may discard the reply. */
        boolean replies(String field, boolean value) {
            return sent.stream()
                    .filter(message ->
                            message.has("reply") && message.path("fields").has(field))
                    .allMatch(reply -> reply.path("fields").path(field).asBoolean() == value);
        }

        /** Compares with the field of the reference, where it was recorded. */
        boolean hasVotedFor(String candidate) {
            return !after.hasNonNull(VOTED_FOR_FIELD)
                    || after.get(VOTED_FOR_FIELD).asString().contains(candidate.equals("itself") ? node : candidate);
        }

        boolean showsTrueVote() {
            String shown = after.path("votedFor").asString();
            return !shown.matches("[\\w-]+") || hasVotedFor(shown);
        }

        @Override
        public String toString() {
            return "event " + event.path("number") + " of " + node + " (" + received.path("fields") + "): " + before
                    + " -> " + event.path("state");
        }
    }

    private record Claim(String key, Pattern words, BiPredicate<Matcher, Observation> holds) {}

    /** A sentence comes before another one whose pattern would also match it. */
    private static final List<Claim> CLAIMS = new ArrayList<>();

    static {
        addClaimsAboutElections();
        addClaimsAboutLogs();
        addClaimsAboutData();
    }

    private PageClaims() {}

    static Verdict check(JsonNode mark, Observation seen) {
        String kind = mark.path("kind").asString();
        String text = mark.path("text").asString();
        if (QUOTATIONS.contains(kind) || seen.event().path("kind").asString().equals("fault")) {
            return new Verdict(kind, true);
        } else if (kind.equals("commit")) {
            return new Verdict(kind, text.equals("commitIndex " + seen.after().path("commitIndex")));
        } else if (kind.equals("bucket")) {
            return new Verdict(kind, bucketsAreAsSaid(text, mark.path("buckets"), seen));
        }
        if (ABOUT_END_OF_LOG.contains(kind)
                && (seen.before().path("log").asString() + seen.after().path("log")).contains("…")) {
            return new Verdict(kind, true); // the recorded log is cut off, so there is nothing to compare with
        }
        for (Claim claim : CLAIMS) {
            Matcher said = claim.words().matcher(text);
            if (said.matches()) {
                return new Verdict(claim.key(), claim.holds().test(said, seen));
            }
        }
        return new Verdict(kind, false);
    }

    /** The labels of lines that contradict the rest of {@code timeline}. */
    static List<String> falseLabelsIn(JsonNode timeline) {
        return new LineClaims(timeline).falseLabels();
    }

    private static void claim(String key, BiPredicate<Matcher, Observation> holds) {
        String words = Catalogue.find(key).orElseThrow().pattern();
        String pattern = Pattern.quote(words)
                .replaceAll("\\{(\\w+)}", "\\\\E(?<$1>.*?)\\\\Q")
                .replaceAll("\\{\\w+\\|([^}]*)}", "\\\\E($1)\\\\Q");
        CLAIMS.add(new Claim(key, Pattern.compile(pattern, Pattern.DOTALL), holds));
    }

    private static void addClaimsAboutElections() {
        BiPredicate<Matcher, Observation> isInTerm = (said, seen) -> seen.is("currentTerm", said.group("term"));
        BiPredicate<Matcher, Observation> refuses = (said, seen) -> seen.replies("vote_granted", false);
        BiPredicate<Matcher, Observation> hasVoted = (said, seen) -> seen.hasVotedFor(said.group("candidate"));
        claim("page.starts-election", isInTerm.and((said, seen) -> !seen.is("role", "follower")));
        claim("page.becomes-leader", isInTerm.and((said, seen) -> seen.is("role", "leader")));
        claim("page.becomes-follower", isInTerm.and((said, seen) -> seen.is("role", "follower")));
        claim("page.adopts-term", isInTerm.and((said, seen) -> seen.growthOf("currentTerm") > 0));
        claim("page.votes", isInTerm.and(hasVoted).and((said, seen) -> seen.replies("vote_granted", true)));
        claim("page.has-voted", refuses.and(hasVoted));
        claim("page.has-newer-term", refuses.and(isInTerm));
        claim("page.has-newer-log", refuses.and((said, seen) -> hasNewerLog(seen)));
        claim("page.refuses-vote", refuses);
    }

    private static void addClaimsAboutLogs() {
        claim(
                "page.accepts",
                (said, seen) -> seen.is("role", "leader")
                        && seen.is("currentTerm", said.group("term"))
                        && isNewEntry(numberOf(said, "index"), seen));
        claim("page.not-leader", (said, seen) -> !seen.is("role", "leader") && seen.growthOfLog() == 0);
        claim("page.does-not-append", (said, seen) -> seen.growthOfLog() == 0);
        claim(
                "page.appends",
                (said, seen) -> numberOf(said, "entries") <= lastIndexIn(seen.after())
                        && (seen.event().path("state").has("entries") || seen.growthOfLog() != 0));
        claim("page.removes", (said, seen) -> numberOf(said, "entries") == lastIndexIn(seen.after()) + 1);
        claim("page.loses-entries", (said, seen) -> seen.isStart() && seen.growthOfLog() < 0);
        claim("page.regains-entries", (said, seen) -> seen.isStart() && seen.growthOfLog() > 0);
        claim(
                "page.replaces-entry",
                (said, seen) -> seen.replies("success", true) && seen.event().has("writes"));
        claim("page.replies-false-to", (said, seen) -> seen.replies("success", false));
        claim(
                "page.applies",
                (said, seen) -> !seen.after().has("lastApplied")
                        ? seen.event().has("applied")
                        : numberOf(said, "entries")
                                <= seen.after().path("lastApplied").asLong());
        claim(
                "page.installs-snapshot",
                (said, seen) -> seen.growthOf("lastApplied") > 0
                        && numberOf(said, "index")
                                <= seen.after().path("lastApplied").asLong());
        claim(
                "page.compacts",
                (said, seen) -> seen.after()
                        .path("log")
                        .asString()
                        .startsWith(Text.format("page.compacted", numberOf(said, "index"))));
        claim(
                "page.may-compact",
                (said, seen) -> numberOf(said, "index")
                        <= seen.after().path("lastApplied").asLong(Long.MAX_VALUE));
    }

    private static void addClaimsAboutData() {
        BiPredicate<Matcher, Observation> isAtVersion = (said, seen) -> seen.is("configuration", said.group("version"));
        claim("page.adopts-configuration", isAtVersion.and((said, seen) -> seen.growthOf("configuration") > 0));
        claim("page.configuration-falls", isAtVersion.and((said, seen) -> seen.growthOf("configuration") < 0));
        claim("describe.stores", (said, seen) -> factsIn(seen.after()).contains(said.group("fact")));
        for (String key : List.of("describe.removes", "describe.lacks")) {
            claim(
                    key,
                    (said, seen) -> Collections.frequency(factsIn(seen.before()), said.group("fact"))
                            > Collections.frequency(factsIn(seen.after()), said.group("fact")));
        }
        claim("describe.locks", (said, seen) -> hasLock(seen.after(), said.group("name")));
        claim("describe.discards", (said, seen) -> hasLock(seen.before(), said.group("name")));
        claim("describe.unlocks", (said, seen) -> hasLock(seen.before(), ""));
        claim("page.more-changes", (said, seen) -> seen.event().has("facts"));
        claim(
                "page.rewrites",
                (said, seen) -> seen.event().has("writes")
                        && !seen.event().path("facts").has("value:" + said.group("key")));
        claim("page.unchanged", (said, seen) -> !seen.event().path("facts").has("value:" + said.group("key")));
        claim(
                "page.not-served",
                (said, seen) -> seen.after()
                        .path("buckets")
                        .valueStream()
                        .noneMatch(each -> each.path("bucket").asString().equals(said.group("bucket"))
                                && each.path("status").asString().equals("serving")));
    }

    private static boolean bucketsAreAsSaid(String text, JsonNode buckets, Observation seen) {
        Map<Integer, String> statuses = new HashMap<>();
        for (JsonNode bucket : seen.after().path("buckets")) {
            statuses.put(bucket.path("bucket").asInt(), bucket.path("status").asString());
        }
        for (JsonNode bucket : buckets) {
            String verb = switch (statuses.getOrDefault(bucket.asInt(), "absent")) {
                case "serving" -> "serves";
                case "pulling" -> "waits for the data of";
                case "frozen" -> "freezes";
                default -> "no longer has";
            };
            if (!text.matches("group \\d+ " + verb + " buckets? [\\d, ]+")) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasNewerLog(Observation seen) {
        String log = seen.after().path("log").asString();
        if (!log.matches(".*@\\d+")) {
            return lastIndexIn(seen.after()) > 0; // the last entry is compacted, or the log is too long to be shown
        }
        long lastTerm = Long.parseLong(log.substring(log.lastIndexOf('@') + 1));
        JsonNode request = seen.received().path("fields");
        long otherTerm = request.path("last_log_term").asLong();
        return lastTerm == otherTerm
                ? lastIndexIn(seen.after()) > request.path("last_log_index").asLong()
                : lastTerm > otherTerm;
    }

    private static boolean isNewEntry(long index, Observation seen) {
        return lastIndexIn(seen.before()) < index && index <= lastIndexIn(seen.after());
    }

    private static long lastIndexIn(JsonNode state) {
        String indices = state.path("log").asString().replaceAll("@\\S+", "");
        return NUMBER.matcher(indices)
                .results()
                .mapToLong(number -> Long.parseLong(number.group()))
                .max()
                .orElse(state.path("lastIndex").asLong());
    }

    /** The first number in a part of a sentence. */
    private static long numberOf(Matcher said, String parameter) {
        return Long.parseLong(NUMBER.matcher(said.group(parameter))
                .results()
                .findFirst()
                .orElseThrow()
                .group());
    }

    private static List<String> factsIn(JsonNode state) {
        return state.path("facts").findValuesAsString("text");
    }

    private static boolean hasLock(JsonNode state, String transaction) {
        return factsIn(state).stream().anyMatch(fact -> fact.startsWith("lock of " + transaction));
    }
}
