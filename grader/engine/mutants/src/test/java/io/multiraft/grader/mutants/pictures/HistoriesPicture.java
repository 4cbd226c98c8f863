// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.mutants.pictures;

import io.multiraft.grader.check.history.KvModel;
import io.multiraft.grader.check.history.LinearizabilityChecker;
import io.multiraft.grader.check.history.Operation;
import io.multiraft.grader.check.history.Verdict;
import io.multiraft.grader.text.Language;
import java.util.List;
import java.util.Optional;

/** Three histories of a key whose value is 0 at first, each with the verdict of the grader's checker. */
final class HistoriesPicture {
    private static final int ROW_HEIGHT = 36;
    private static final int LEFT = Svg.CAPTION_WIDTH + 70;

    /** Times are pixels. */
    private static final List<List<Operation<KvModel.Input, KvModel.Output>>> HISTORIES = List.of(
            List.of(put(0, 390), get("0", 30, 170), get("1", 220, 360)),
            List.of(put(0, 170), get("0", 220, 360)),
            List.of(put(0, 390), get("1", 30, 170), get("0", 220, 360)));

    private HistoriesPicture() {}

    static String toSvg(Language language) {
        Svg svg = new Svg();
        svg.caption(0, new Words("At first, x = 0.", "起初 x = 0。").in(language), Svg.BLACK);
        svg.text(LEFT - 8, 18, new Words("time", "时间").in(language), Svg.BLACK, "end");
        svg.arrow(LEFT, Svg.WIDTH - 20, 14, Svg.BLACK);
        int top = 28;
        for (int number = 1; number <= HISTORIES.size(); number++) {
            draw(svg, top, number, language);
            top += 2 * ROW_HEIGHT + 10;
        }
        return svg.toFile(top);
    }

    private static void draw(Svg svg, int top, int number, Language language) {
        var history = HISTORIES.get(number - 1);
        boolean isWrong = LinearizabilityChecker.check(new KvModel(Optional.of("0")), history, 1_000)
                instanceof Verdict.NotLinearizable;
        Words verdict = isWrong
                ? new Words("History %d: not linearizable", "历史 %d：不是线性一致的")
                : new Words("History %d: linearizable", "历史 %d：线性一致");
        String colour = isWrong ? Svg.RED : Svg.BLUE;
        svg.line(0, top, Svg.WIDTH, top, Svg.GREY);
        svg.caption(top, verdict.with(number).in(language), colour);
        svg.text(LEFT - 8, top + 27, SequenceDiagram.titleOf("c1").in(language), Svg.BLACK, "end");
        svg.text(LEFT - 8, top + 27 + ROW_HEIGHT, SequenceDiagram.titleOf("c2").in(language), Svg.BLACK, "end");
        for (var operation : history) {
            int x = LEFT + (int) operation.callTime();
            int y = top + 10 + operation.client() * ROW_HEIGHT;
            int width = (int) (operation.returnTime() - operation.callTime());
            String label = operation.output().orElseThrow() instanceof KvModel.Found found
                    ? "get x → \"" + found.value() + '"'
                    : "put x " + operation.input().value();
            svg.box(x, y, width, 26, colour);
            svg.text(x + width / 2, y + 17, label, Svg.BLACK, "middle");
        }
    }

    private static Operation<KvModel.Input, KvModel.Output> put(int from, int to) {
        return new Operation<>(0, KvModel.Input.put("x", "1"), Optional.of(new KvModel.Done()), from, to, from, to);
    }

    private static Operation<KvModel.Input, KvModel.Output> get(String value, int from, int to) {
        return new Operation<>(1, KvModel.Input.get("x"), Optional.of(new KvModel.Found(value)), from, to, from, to);
    }
}
