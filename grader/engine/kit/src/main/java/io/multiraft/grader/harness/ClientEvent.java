// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.Message;
import io.multiraft.node.TraceEvent;

/** Trace events of client nodes: when a command begins and ends. Their text is only composed if the run is recorded. */
public sealed interface ClientEvent extends TraceEvent {

    /** The client was asked to execute {@code command}. */
    record Called(Message command) implements ClientEvent {
        @Override
        public String toString() {
            return FieldText.of(command);
        }
    }

    /**
     * The client has returned {@code result}.
     *
     * @param call the event with which the command began
     */
    record Returned(Called call, Object result) implements ClientEvent {
        @Override
        public String toString() {
            return call + " -> " + resultText();
        }

        /** The result without the command. */
        public String resultText() {
            return ResultText.of(result).toString();
        }
    }
}
