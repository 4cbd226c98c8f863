// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.multiraft.config.ConfigEncoding;
import io.multiraft.config.ConfigJson;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import java.util.Objects;
import java.util.StringJoiner;

/** Describes the arguments and results of direct calls in lab 3. */
public final class ConfigCallText {
    /** In a longer list, equal neighbours are counted. */
    private static final int MAX_PLAIN_LIST = 16;

    private ConfigCallText() {}

    /** A list of gids, in which {@code 7×20} stands for twenty times gid 7. */
    public static Text gids(Object[] gids) {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        for (int from = 0, to = 1; from < gids.length; from = to++) {
            while (gids.length > MAX_PLAIN_LIST && to < gids.length && Objects.equals(gids[to], gids[from])) {
                to++;
            }
            text.add(gids[from] + (to - from > 1 ? "×" + (to - from) : ""));
        }
        return Text.verbatim(text);
    }

    /** A configuration is shown as JSON, because its encoding lists positions instead of gids. */
    static Text reply(ByteString encoded) {
        try {
            ConfigReply reply = ConfigReply.parseFrom(encoded);
            return reply.hasConfig()
                    ? Text.concat(
                            FieldText.whole(reply.toBuilder().clearConfig().build()),
                            " config=",
                            ConfigJson.write(ConfigEncoding.decode(reply.getConfig())))
                    : FieldText.whole(reply);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return FieldText.whole(encoded, ConfigReply.parser());
        }
    }

    static Text command(ConfigCommand command) {
        return (command.getSerializedSize() == 0 ? Text.of("config.empty-command") : FieldText.whole(command))
                .capitalized();
    }
}
