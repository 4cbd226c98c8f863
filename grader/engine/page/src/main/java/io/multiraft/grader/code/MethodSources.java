// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.code;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.multiraft.grader.probe.MethodCall;
import io.multiraft.grader.probe.ProbedMethod;
import io.multiraft.grader.probe.Recording;
import io.multiraft.grader.text.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What the source says about the methods of a run. */
public final class MethodSources {
    /** By the text of the file. The pages of a grading show the same files, and parsing them is slow. */
    private static final LoadingCache<String, SourceOutline> OUTLINES =
            CacheBuilder.newBuilder().maximumSize(100).build(CacheLoader.from(SourceOutline::new));

    private final int lab;
    private final GivenCode given;
    private final Map<Integer, Excerpt> excerpts = new HashMap<>();

    /** The labs before {@code lab} are lower layers. */
    public MethodSources(int lab, GivenCode given) {
        this.lab = lab;
        this.given = given;
    }

    Excerpt excerptOf(ProbedMethod method) {
        return excerpts.computeIfAbsent(
                method.id(),
                id -> new Excerpt(method, OUTLINES.getUnchecked(method.source().text()), given));
    }

    /** Describes {@code line}. {@code sentence} gets its file and number, as in {@code RaftNode.java:12}. */
    public Place placeOf(long event, Recording.CallLine line, Function<String, Text> sentence) {
        Excerpt excerpt = excerptOf(line.call().method());
        Listing.Method method = excerpt.listed();
        return new Place(
                event,
                sentence.apply(method.place(line.line())).shown(),
                method.name(),
                method.path(),
                line.line(),
                excerpt.statementAt(line.line()),
                List.of());
    }

    public boolean isOfLowerLayer(MethodCall call) {
        return call.method().source().lab() < lab;
    }

    /** Whether the student has written or changed the method for this lab. */
    public boolean isOwn(MethodCall call) {
        return !isOfLowerLayer(call)
                && !excerptOf(call.method()).isGiven()
                && !excerptOf(call.method()).isGenerated();
    }

    /** Whether the method is the student's {@linkplain #isOwn own}, and does more than return a field or a constant. */
    public boolean isDecision(MethodCall call) {
        if (!isOwn(call)) {
            return false;
        }
        ProbedMethod method = call.method();
        boolean isAccessor = !method.hasBranches()
                && method.lines().size() == 1
                && method.hasResult()
                && !method.blocks().get(method.firstBlock()).content().acts();
        return !isAccessor;
    }

    /** Whether the method is a {@linkplain #isDecision decision}, or the student lets it return a constant. */
    public boolean computes(MethodCall call) {
        boolean readsField = call.blocks().stream()
                .anyMatch(block -> !block.content().fields().isEmpty());
        return isDecision(call) || (isOwn(call) && !readsField);
    }
}
