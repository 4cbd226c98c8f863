// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.testing;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * A tab of a {@link Browser}, which a test uses as a person does: with keys and the mouse. Each method fails with an
 * {@link AssertionError} if a script of the page has had an error since the last call, and so does {@link #close}.
 */
public class Tab implements AutoCloseable {
    private static final String NEXT_FRAME =
            "new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(() => resolve(0))))";

    /** Scrolls to an element. Returns a point at which the mouse hits it, or the reason why there is none. */
    private static final String REACH = """
            ((target) => {
              if (!target) return 'does not exist';
              const locked = [];
              for (let parent = target.parentElement; parent; parent = parent.parentElement) {
                const {overflowX, overflowY} = getComputedStyle(parent);
                if (overflowX === 'hidden') locked.push([parent, 'scrollLeft', parent.scrollLeft]);
                if (overflowY === 'hidden') locked.push([parent, 'scrollTop', parent.scrollTop]);
              }
              const hit = () => [...target.getClientRects()]
                .flatMap(({x, y, width, height}) => [0.5, 0.1, 0.9].map((part) => ({x: x + width * part, y: y + height / 2})))
                .find(({x, y}) => target.contains(document.elementFromPoint(x, y)));
              if (hit()) return hit();
              target.scrollIntoView({block: 'center', inline: 'center', behavior: 'instant'});
              for (const [parent, axis, position] of locked) parent[axis] = position; // a user cannot scroll these
              return hit() ?? 'is hidden, covered or cut off';
            })(%s)""";

    private final Queue<String> scriptErrors = new ConcurrentLinkedQueue<>();
    private final List<String> consoleMessages = new CopyOnWriteArrayList<>();
    private final List<String> requestedUrls = new CopyOnWriteArrayList<>();
    private final List<String> dialogs = new CopyOnWriteArrayList<>();
    private final DevTools devTools;

    Tab(URI address) throws IOException, InterruptedException {
        devTools = new DevTools(address, this::onEvent);
        for (String domain : List.of("Runtime", "Log", "Network", "Page")) {
            devTools.call(domain + ".enable", Map.of());
        }
    }

    private void onEvent(String name, JsonNode event) {
        switch (name) {
            case "Runtime.exceptionThrown" -> report(event, true); // also for a rejected promise that nobody handles
            case "Runtime.consoleAPICalled" ->
                report(event.path("args"), event.path("type").asString().matches("error|assert"));
            case "Log.entryAdded" ->
                report(
                        event,
                        event.at("/entry/level").asString().equals("error")
                                && !event.at("/entry/source").asString().equals("network"));
            case "Network.requestWillBeSent" ->
                requestedUrls.add(event.at("/request/url").asString());
            case "Page.javascriptDialogOpening" -> {
                dialogs.add(event.path("type").asString());
                var _ = devTools.send("Page.handleJavaScriptDialog", Map.of("accept", true));
            }
            default -> {
                // other events do not matter
            }
        }
    }

    private void report(JsonNode message, boolean isError) {
        consoleMessages.add(message.toString());
        if (isError) {
            scriptErrors.add(message.toString());
        }
    }

    private void requireNoScriptError() {
        List<String> errors = List.copyOf(scriptErrors);
        if (!errors.isEmpty()) {
            scriptErrors.clear();
            throw new AssertionError("the page has had a script error: " + String.join("\n", errors));
        }
    }

    /** Calls a method of the DevTools protocol. */
    public final JsonNode call(String method, Map<String, ?> parameters) throws IOException, InterruptedException {
        JsonNode result = devTools.call(method, parameters);
        requireNoScriptError();
        return result;
    }

    // ---- navigation ----

    /** Loads a page anew, and waits until its script has run. Returns how long this has taken, in milliseconds. */
    public final double open(URI page) throws IOException, InterruptedException {
        activate();
        if (page.toString().startsWith(evaluate("location.href.split('#')[0]").asString())) {
            call("Page.navigate", Map.of("url", "about:blank")); // a new fragment alone would not load the page
        }
        call("Page.navigate", Map.of("url", page.toString()));
        await("body[data-ready]");
        return evaluate("performance.now()").asDouble();
    }

    /** Reloads the page, and waits until its script has run. */
    public final void reload() throws IOException, InterruptedException {
        activate();
        String before = loaderId();
        call("Page.reload", Map.of());
        Polling polling = new Polling();
        while (loaderId().equals(before)) {
            polling.pause("the page has not been reloaded");
        }
        await("body[data-ready]");
    }

    private String loaderId() throws IOException, InterruptedException {
        return call("Page.getFrameTree", Map.of())
                .at("/frameTree/frame/loaderId")
                .asString();
    }

    /** Presses the browser's Back button. */
    public final void back() throws IOException, InterruptedException {
        moveInHistory(-1);
    }

    /** Presses the browser's Forward button. */
    public final void forward() throws IOException, InterruptedException {
        moveInHistory(1);
    }

    private void moveInHistory(int step) throws IOException, InterruptedException {
        activate();
        JsonNode history = call("Page.getNavigationHistory", Map.of());
        JsonNode entry =
                history.path("entries").path(history.path("currentIndex").asInt() + step);
        call("Page.navigateToHistoryEntry", Map.of("entryId", entry.path("id").asInt()));
        awaitTrue("location.href === " + entry.path("url"));
        evaluate(NEXT_FRAME);
    }

    /** Brings this tab to the front, which hides the others. Keys, clicks and navigation do so, too. */
    public final void activate() throws IOException, InterruptedException {
        call("Page.bringToFront", Map.of());
    }

    /** Sets the size of the page in pixels, and the user's preference for animations. */
    public final void emulate(int width, int height, boolean reducesMotion) throws IOException, InterruptedException {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        Map<String, String> motion =
                Map.of("name", "prefers-reduced-motion", "value", reducesMotion ? "reduce" : "no-preference");
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(motion)));
    }

    // ---- keys and the mouse: each method returns when the page has been drawn again ----

    /** Presses a key, such as {@code n}, {@code Escape}, {@code Shift+Enter} or {@code Control+a}. */
    public final void press(String key) throws IOException, InterruptedException {
        activate();
        strike(key);
        evaluate(NEXT_FRAME);
    }

    private void strike(String key) throws IOException, InterruptedException {
        for (String type : List.of("keyDown", "keyUp")) {
            call("Input.dispatchKeyEvent", Keystroke.parse(key).event(type));
        }
    }

    /** Types into whatever has the focus, key by key. */
    public final void type(String text) throws IOException, InterruptedException {
        activate();
        for (int character : text.codePoints().toArray()) {
            strike(Character.toString(character));
        }
        evaluate(NEXT_FRAME);
    }

    /** Clicks into a field, and replaces its text. */
    public final void fill(String selector, String text) throws IOException, InterruptedException {
        click(selector);
        strike("Control+a");
        strike("Backspace");
        type(text);
    }

    /** Opens a {@code select} element, and chooses the option with this value. */
    public final void choose(String selector, String value) throws IOException, InterruptedException {
        int position = evaluate(
                        "[...%s.options].filter((each) => !each.disabled).findIndex((each) => each.value === %s)"
                                .formatted(find(selector), new StringNode(value)))
                .asInt();
        if (position < 0) {
            throw new AssertionError(selector + " has no option " + value);
        }
        click(selector);
        strike("Home");
        for (int i = 0; i < position; i++) {
            strike("ArrowDown");
        }
        press("Enter");
    }

    /** Clicks the first element that {@code selector} finds, as soon as a user can reach it. */
    public final void click(String selector) throws IOException, InterruptedException {
        click(selector, 1);
    }

    /** Clicks twice at the same point, whatever the first click has put there. */
    public final void doubleClick(String selector) throws IOException, InterruptedException {
        click(selector, 2);
    }

    private void click(String selector, int times) throws IOException, InterruptedException {
        activate();
        Polling polling = new Polling();
        JsonNode point = reach(selector);
        for (; point.isString(); point = reach(selector)) {
            polling.pause(selector + " " + point.asString());
        }
        JsonNode x = point.path("x");
        JsonNode y = point.path("y");
        call("Input.dispatchMouseEvent", Map.of("type", "mouseMoved", "x", x, "y", y));
        for (int count = 1; count <= times; count++) {
            for (String type : List.of("mousePressed", "mouseReleased")) {
                call(
                        "Input.dispatchMouseEvent",
                        Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", count));
            }
            evaluate(NEXT_FRAME);
        }
    }

    private JsonNode reach(String selector) throws IOException, InterruptedException {
        return evaluate(REACH.formatted(find(selector)));
    }

    // ---- what the page shows ----

    /** Evaluates an expression in the page; waits for its result if it is a promise. */
    public final JsonNode evaluate(String expression) throws IOException, InterruptedException {
        JsonNode result =
                call("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new IOException(expression + " failed: " + result);
        }
        return result.path("result").path("value");
    }

    /** Waits until {@code selector} finds an element. */
    public final void await(String selector) throws IOException, InterruptedException {
        awaitTrue(find(selector));
    }

    /** Waits until an expression is true. */
    public final void awaitTrue(String expression) throws IOException, InterruptedException {
        Polling polling = new Polling();
        while (!evaluate("Boolean(" + expression + ")").asBoolean()) {
            polling.pause(expression + " is false");
        }
    }

    /** The text of the first element that {@code selector} finds; empty if there is none. */
    public final String text(String selector) throws IOException, InterruptedException {
        return evaluate(find(selector) + "?.textContent ?? ''").asString();
    }

    /** The text of each element that {@code selector} finds. */
    public final List<String> texts(String selector) throws IOException, InterruptedException {
        List<String> texts = new ArrayList<>();
        evaluate("[...document.querySelectorAll(%s)].map((each) => each.textContent)"
                        .formatted(new StringNode(selector)))
                .forEach(text -> texts.add(text.asString()));
        return texts;
    }

    /** Whether a user can scroll to an element and click it. Scrolls there. */
    public final boolean isReachable(String selector) throws IOException, InterruptedException {
        return !reach(selector).isString();
    }

    /** Whether all of an element lies inside the window, with nothing on top of its centre. Does not scroll. */
    public final boolean isOnScreen(String selector) throws IOException, InterruptedException {
        return evaluate("""
                ((target) => {
                  if (!target) return false;
                  const {left, right, top, bottom} = target.getBoundingClientRect();
                  return left > -1 && top > -1 && right < innerWidth + 1 && bottom < innerHeight + 1
                    && target.contains(document.elementFromPoint((left + right) / 2, (top + bottom) / 2));
                })(%s)""".formatted(find(selector))).asBoolean();
    }

    private static String find(String selector) {
        return "document.querySelector(" + new StringNode(selector) + ")";
    }

    /** Everything that pages have written to the console, including failed requests. */
    public final List<String> consoleMessages() {
        return consoleMessages;
    }

    /** The URLs that pages have requested. */
    public final List<String> requestedUrls() {
        return requestedUrls;
    }

    /** The type of each dialog that pages have opened, such as {@code beforeunload}. All are accepted at once. */
    public final List<String> dialogs() {
        return dialogs;
    }

    @Override
    public void close() {
        try (devTools) {
            var _ = devTools.send("Page.close", Map.of());
        }
        requireNoScriptError();
    }
}
