// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.text.Language;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvServiceGrpc;
import io.multiraft.service.record.LoggedCommand;
import io.multiraft.shard.record.GroupCommand;
import io.multiraft.shard.rpc.ShardKvServiceGrpc;
import java.util.Map;
import java.util.Optional;

/**
 * Describes the commands in a log. An implementation can encode them as it likes. Most implementations use the formats
 * of the framework, so these are tried first.
 */
public final class CommandText {
    /** The format of the commands that a server replicates, by the name of the gRPC service that it offers. */
    private static final Map<String, Parser<? extends Message>> FORMATS = Map.of(
            KvServiceGrpc.SERVICE_NAME, KvCommand.parser(),
            ConfigServiceGrpc.SERVICE_NAME, ConfigCommand.parser(),
            ShardKvServiceGrpc.SERVICE_NAME, GroupCommand.parser());

    private CommandText() {}

    /** Describes a command of a server that replicates only text, or whose service is not known. */
    public static String of(ByteString command) {
        return of(command, Language.ENGLISH);
    }

    /** Like {@link #of(ByteString)}, in {@code language}. */
    public static String of(ByteString command, Language language) {
        return command.isEmpty() ? "no-op" : FieldText.describe(command).in(language);
    }

    /** Describes a command of a server that offers the gRPC service {@code serviceName}. */
    static String of(ByteString command, String serviceName, Language language) {
        Parser<? extends Message> format = FORMATS.get(serviceName);
        if (command.isEmpty() || format == null) {
            return of(command, language);
        }
        return parse(LoggedCommand.parser(), command)
                .filter(logged -> !logged.getCommand().isEmpty())
                .map(logged -> describe(logged, format, language))
                .or(() -> parse(format, command).map(message -> FieldText.of(message, language)))
                .orElseGet(() -> of(command, language));
    }

    /** Describes a command of the service {@code serviceName} in a message. */
    public static Text describe(ByteString command, String serviceName) {
        return Text.verbatim(of(command, serviceName, Language.ENGLISH));
    }

    /** The same for a command that no replicated service has wrapped. */
    public static Text ofApplication(ByteString command, String serviceName) {
        return command.isEmpty()
                ? Text.verbatim(of(command))
                : parse(FORMATS.get(serviceName), command)
                        .map(message -> Text.verbatim(summary(message)))
                        .orElseGet(() -> FieldText.describe(command));
    }

    /** The version identifies a configuration, whose encoding is long and hard to read. */
    private static String summary(Message message) {
        return message instanceof GroupCommand group && group.hasConfig()
                ? "config={version=" + group.getConfig().getVersion() + "}"
                : FieldText.of(message);
    }

    private static String describe(LoggedCommand logged, Parser<? extends Message> format, Language language) {
        String command = parse(format, logged.getCommand())
                .map(message -> FieldText.of(message, language))
                .orElseGet(() -> FieldText.describe(logged.getCommand()).in(language));
        return logged.getSequence() == 0
                ? command
                : Text.of(
                                "result.command-of-session",
                                command,
                                Long.toHexString(logged.getClientId()),
                                logged.getSequence())
                        .in(language);
    }

    /** The message of which {@code bytes} are exactly the encoding; empty if they have another format. */
    public static <M extends Message> Optional<M> parse(Parser<M> parser, ByteString bytes) {
        try {
            M message = parser.parseFrom(bytes);
            return message.getUnknownFields().asMap().isEmpty()
                            && message.toByteString().equals(bytes)
                    ? Optional.of(message)
                    : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
