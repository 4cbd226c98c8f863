// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

import com.google.protobuf.ByteString;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;

/**
 * Describes messages, commands and keys in a trace. The simulator itself only knows their bytes. Implementations must
 * accept any bytes without throwing.
 */
public interface Describer {

    /** Describes only how many bytes there are. */
    Describer SIZES_ONLY = new Describer() {
        @Override
        public String message(Message message) {
            return Text.english("sim.bytes", message.payload().size());
        }

        @Override
        public String command(Address node, ByteString command) {
            return Text.english("sim.bytes", command.size());
        }

        @Override
        public String key(ByteString key) {
            return Text.english("sim.bytes", key.size());
        }
    };

    /** Describes the content of {@code message}, without its sender, receiver and method. */
    String message(Message message);

    /** Describes the command in a log entry that {@code node} applies. */
    String command(Address node, ByteString command);

    /** Describes a key in the storage of a node. */
    String key(ByteString key);
}
