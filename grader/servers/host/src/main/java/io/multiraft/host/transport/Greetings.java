// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.multiraft.host.rpc.Greeting;
import io.multiraft.host.rpc.Identity;
import io.multiraft.host.rpc.KnownDirectory;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.raft.rpc.MemberList;
import java.util.List;
import java.util.stream.Stream;

/** Keeps incomplete greetings from the {@link ConnectionGuard}, which stores parts of them and passes them on. */
final class Greetings {
    static final Status INCOMPLETE = Status.INVALID_ARGUMENT.withDescription(
            "the greeting lacks a part of the sender's identity, or has an invalid one");

    /** More than any address or id needs. */
    private static final int MAX_TEXT_LENGTH = 1_000;

    private Greetings() {}

    /** Whether a server could have sent {@code greeting}. */
    static boolean isComplete(Greeting greeting) {
        Identity sender = greeting.getIdentity();
        return Stream.of(greeting.getTo(), sender.getGroup(), sender.getAddress(), sender.getDirectory())
                        .noneMatch(String::isEmpty)
                && sender.getMembersCount() > 0
                && sender.getStartIdsCount() > 0
                && sender.getStartCount() >= sender.getStartIdsCount()
                && hasValidFields(greeting);
    }

    private static boolean hasValidFields(Message message) {
        // fixed64 is the type of random numbers
        return message.getAllFields().entrySet().stream()
                .allMatch(
                        field -> field.getKey().getType() == FieldDescriptor.Type.FIXED64 || isValid(field.getValue()));
    }

    private static boolean isValid(Object value) {
        return switch (value) {
            case String text -> !text.isBlank() && text.length() <= MAX_TEXT_LENGTH;
            case Long number -> number >= 0;
            case List<?> elements -> elements.stream().allMatch(Greetings::isValid);
            case Message part -> hasRequiredFields(part) && hasValidFields(part);
            default -> true;
        };
    }

    private static boolean hasRequiredFields(Message part) {
        if (part instanceof MemberList members) {
            return members.getIndex() == 0 || members.getVotersCount() > 0;
        } else if (part instanceof KnownGroup group) {
            return group.getDirectoriesCount() > 0 || group.getGeneration().getLostDirectoriesCount() > 0;
        }
        return !(part instanceof KnownDirectory directory) || !directory.getId().isEmpty();
    }
}
