// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.probe;

import com.google.common.collect.Lists;
import com.google.protobuf.MessageLite;
import io.multiraft.grader.probe.Recording.CallLine;
import io.multiraft.grader.text.Text;
import io.multiraft.node.port.NodeEffect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Turns what the probes of one thread report into a {@link Recording} for each event. */
public final class CallRecorder {
    private static final int MAX_DEPTH = 60;
    private static final int MAX_VIEWS = 16;
    private static final int MAX_COPIED_ELEMENTS = 32;

    /** A method in progress. */
    private static final class Frame {
        final ProbedMethod method;
        MethodCall call;
        int line;

        Frame(ProbedMethod method, MethodCall call) {
            this.method = method;
            this.call = call;
        }

        /** False for a lambda that is part of the call of the method around it. */
        boolean ownsCall() {
            return call.method().id() == method.id();
        }

        CallLine place() {
            return new CallLine(call, line);
        }
    }

    private record View(Object collection, Object view) {}

    private final ProbeTable table;
    private final boolean stopsLoops;
    private final LoopLimit loopLimit = new LoopLimit();

    /** The innermost method comes first. */
    private final Deque<Frame> stack = new ArrayDeque<>();

    private final Deque<View> latestViews = new ArrayDeque<>();
    private Recording recording = new Recording();
    private boolean isRecording;
    private boolean isInspecting;

    /** The number of methods in progress that have no frame. */
    private int unrecordedDepth;

    private long callCount;
    private List<NodeEffect> effects = List.of();
    private int placedEffects;

    /** The last message that a handler has returned, which the framework may send as a reply, and its line. */
    private MessageLite returnedMessage;

    private CallLine returnOfReply;

    /** The content of the given collection that was called last, before that call, and the line of the call. */
    private final List<GivenCollections.Snapshot> snapshots = new ArrayList<>();

    private CallLine placeOfSnapshots;

    /** With {@code stopsLoops}, a very long loop throws. This changes the run, so it is only for one that hangs. */
    public CallRecorder(ProbeTable table, boolean stopsLoops) {
        this.table = table;
        this.stopsLoops = stopsLoops;
    }

    /** See {@link ProbeTable#problem}. */
    public Optional<Text> problem() {
        return table.problem();
    }

    /** Connects the probes of this thread to this recorder while {@code work} runs. */
    public <T> T during(Supplier<T> work) {
        Probes.RECORDER.set(this);
        try {
            return work.get();
        } finally {
            Probes.RECORDER.remove();
        }
    }

    /** Begins or continues a recording. {@code growingEffects} is the list to which the node adds its effects. */
    public void start(List<NodeEffect> growingEffects) {
        effects = growingEffects;
        placedEffects = effects.size();
        isRecording = true;
    }

    /** Ignores all code until the next {@link #start}. */
    public void stop() {
        placeEffects();
        while (!stack.isEmpty()) { // only if the stack has overflowed in a probe
            pop(/* hasThrown= */ true);
        }
        unrecordedDepth = 0;
        effects = List.of();
        isRecording = false;
    }

    /** Ignores the code that {@code inspection} runs in the middle of an event. */
    public void ignoring(Runnable inspection) {
        resultOf(() -> {
            inspection.run();
            return true;
        });
    }

    private <T> T resultOf(Supplier<T> inspection) {
        boolean wasRecording = isRecording;
        boolean wasInspecting = isInspecting;
        isRecording = false;
        isInspecting = true;
        try {
            return inspection.get();
        } finally {
            isRecording = wasRecording;
            isInspecting = wasInspecting;
        }
    }

    /** Whether the code that is running was called only to inspect it. */
    public boolean isInspecting() {
        return isInspecting;
    }

    /** Like {@link #outsideOfEvents}, for a call with a result. */
    public static <T> T inspect(Supplier<T> inspection) {
        return Probes.RECORDER.get().resultOf(inspection);
    }

    /** Runs a call that only the grader makes, so that it belongs to no event. */
    public static void outsideOfEvents(Runnable inspection) {
        Probes.RECORDER.get().ignoring(inspection);
    }

    /** Returns what was recorded since the last call. Methods in progress continue in the next recording. */
    public Recording take() {
        placeEffects();
        MethodCall continued = null;
        for (Frame frame : Lists.reverse(new ArrayList<>(stack))) {
            if (frame.ownsCall()) {
                continued = new MethodCall(frame.method, callCount++, frame.call.depth());
                recording.add(frame.call);
            }
            frame.call = continued;
        }
        Recording taken = recording;
        recording = new Recording();
        returnOfReply = null;
        latestViews.clear();
        return taken;
    }

    // ---- what the probes report -----------------------------------------------------------------------------------

    void enter(int id) {
        loopLimit.enter();
        if (!isRecording) {
            return;
        }
        ProbedMethod method = table.method(id);
        if (stack.size() >= MAX_DEPTH || recording.isFull()) {
            unrecordedDepth++;
            recording.omittedCalls++;
        } else if (unrecordedDepth > 0 || method.isStaticInitializer()) {
            unrecordedDepth++; // whether a class is initialized in this event depends on earlier runs
        } else {
            placeEffects();
            Frame caller = stack.peek();
            if (caller != null && caller.method.contains(method)) {
                stack.push(new Frame(method, caller.call));
            } else {
                int depth = caller == null ? 0 : caller.call.depth() + 1;
                MethodCall call = new MethodCall(method, callCount++, depth);
                call.bucket = caller == null ? MethodCall.NO_BUCKET : caller.call.bucket;
                stack.push(new Frame(method, call));
            }
        }
    }

    void block(int id, int number) {
        if (isRecording && unrecordedDepth == 0 && unwindTo(id)) {
            Frame frame = stack.element();
            ProbedMethod.Block block = frame.method.blocks().get(number);
            frame.call.blocks.set(number);
            if (block.beginsLine()) {
                frame.line = block.line();
            }
        }
    }

    private boolean isInRecordedMethod() {
        return isRecording && unrecordedDepth == 0 && !stack.isEmpty();
    }

    void argument(Object value) {
        if (isInRecordedMethod() && stack.element().ownsCall()) {
            int bucket = BucketOfArgument.of(value);
            if (bucket >= 0) {
                stack.element().call.bucket = bucket;
            }
        }
    }

    void result(Object value) {
        if (isInRecordedMethod() && stack.element().ownsCall()) {
            Frame frame = stack.element();
            boolean isShortList = value != null
                    && value.getClass() == ArrayList.class
                    && ((List<?>) value).size() <= MAX_COPIED_ELEMENTS;
            frame.call.result = new MethodCall.Result(
                    isShortList ? ((List<?>) value).stream().toList() : value, frame.line);
        }
    }

    void use(Object collection) {
        if (isRecording && !stack.isEmpty() && collection != null) {
            placeChangesOfGivenCollection();
            GivenCollections.addSnapshots(collection, snapshots);
            placeOfSnapshots = stack.element().place();
        }
    }

    private void placeChangesOfGivenCollection() {
        for (GivenCollections.Snapshot before : snapshots) {
            if (before.hasChanged()) {
                recording.add(new Recording.ObjectChange(before.collection(), null, null, placeOfSnapshots));
            }
        }
        snapshots.clear();
    }

    void repeat() {
        if (stopsLoops) {
            loopLimit.repeat();
        }
    }

    void exit(int id, boolean hasThrown) {
        loopLimit.exit();
        if (isRecording && unrecordedDepth > 0) {
            unrecordedDepth--;
        } else if (isRecording && unwindTo(id)) {
            pop(hasThrown);
        }
    }

    void change(Object target, String field, Object value) {
        if (!isRecording || stack.isEmpty() || target == null) {
            return;
        }
        Frame frame = stack.element();
        if (field == null) {
            recording.add(new Recording.ObjectChange(collectionOf(target), null, value, frame.place()));
        } else if (frame.method.isConstructor() || !AssignedFields.hasValue(target, field, value)) {
            recording.add(new Recording.ObjectChange(target, field, value, frame.place()));
        }
    }

    void view(Object collection, Object view) {
        if (isRecording) {
            latestViews.addFirst(new View(collectionOf(collection), view));
            if (latestViews.size() > MAX_VIEWS) {
                latestViews.removeLast();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // an equal collection is another one
    private Object collectionOf(Object target) {
        for (View known : latestViews) {
            if (known.view == target) {
                return known.collection;
            }
        }
        return target;
    }

    /**
     * Ends the methods above {@code id}, and returns whether that one is in progress. A constructor cannot report an
     * exception of the constructor that it calls first.
     */
    private boolean unwindTo(int id) {
        placeEffects();
        while (!stack.isEmpty() && stack.element().method.id() != id) {
            pop(/* hasThrown= */ true);
        }
        return !stack.isEmpty();
    }

    private void pop(boolean hasThrown) {
        Frame frame = stack.pop();
        if (frame.ownsCall()) {
            frame.call.exceptionLine = hasThrown ? frame.line : 0;
            recording.hasStoppedLoop |= loopLimit.isExceeded();
            recording.add(frame.call);
        }
        if (stack.isEmpty()
                && frame.call.result != null
                && frame.call.result.value() instanceof MessageLite message
                && GivenClasses.includes(message.getClass().getName())) {
            returnedMessage = message;
            returnOfReply = frame.place();
        }
    }

    /** The effects since the last probe belong to the line that has been running since then. */
    private void placeEffects() {
        if (!snapshots.isEmpty()) {
            placeChangesOfGivenCollection();
        }
        while (placedEffects < effects.size()) {
            NodeEffect effect = effects.get(placedEffects++);
            if (effect instanceof NodeEffect.Reply reply
                    && stack.isEmpty()
                    && returnOfReply != null
                    && returnedMessage.toByteString().equals(reply.payload())) {
                recording.add(effect, List.of(returnOfReply));
                returnOfReply = null;
            } else if (!(effect instanceof NodeEffect.Report || effect instanceof NodeEffect.Traced)) {
                recording.add(effect, currentLines());
            }
        }
    }

    /** The line that is running, and the lines of higher layers that have called into its layer. */
    private List<CallLine> currentLines() {
        List<CallLine> places = new ArrayList<>();
        int highestLab = 0;
        for (Frame frame : stack) {
            if (frame.method.source().lab() > highestLab) {
                highestLab = frame.method.source().lab();
                places.add(frame.place());
            }
        }
        return places;
    }
}
