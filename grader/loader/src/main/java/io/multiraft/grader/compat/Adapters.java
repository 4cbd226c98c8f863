// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.compat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.node.Reply;
import io.multiraft.node.Services;
import io.multiraft.raft.Role;
import io.multiraft.raft.RoleListener;
import io.multiraft.service.Application;
import io.multiraft.service.ExecutionResult;
import io.multiraft.service.Outcome;
import io.multiraft.service.ReplicatedService;
import io.multiraft.service.State;
import io.multiraft.service.StateReader;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The interfaces of the release ebe42e8 whose methods have changed. Each implements today's methods with the old ones.
 * {@link ClassTranslation} copies these classes into the student's package, so they obey the same restrictions as
 * the student's code.
 */
public final class Adapters {
    private Adapters() {}

    /** The old {@link Services}. */
    public interface OldServices extends Services {
        <Q, R> void handleLater(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler);

        @Override
        default <Q, R> void handleAsync(MethodDescriptor<Q, R> rpc, BiConsumer<Q, Reply<R>> handler) {
            handleLater(rpc, handler);
        }
    }

    /** The old {@link RoleListener}. */
    public interface OldRoleListener extends RoleListener {
        void onRole(long term, Role role);

        @Override
        default void onRoleChange(long term, Role role) {
            onRole(term, role);
        }
    }

    /** The old {@link ReplicatedService}. */
    public interface OldReplicatedService extends ReplicatedService {
        void propose(ByteString command, Consumer<Outcome> onOutcome);

        @Override
        default void proposeInternal(ByteString command, Consumer<Outcome> onOutcome) {
            propose(command, onOutcome);
        }
    }

    /** The old {@link Application}, whose methods got encoded commands. */
    public interface OldApplication extends Application<Object> {
        ExecutionResult execute(ByteString command, State state);

        @Override
        default ExecutionResult execute(Object command, State state) {
            return execute(encode(command), state);
        }

        ByteString read(ByteString command, StateReader state);

        @Override
        default ByteString read(Object command, StateReader state) {
            return read(encode(command), state);
        }

        default long sessionScope(ByteString command) {
            return 0;
        }

        @Override
        default long sessionScope(Object command) {
            return sessionScope(encode(command));
        }

        @Override
        default Object decode(ByteString command) {
            return command;
        }
    }

    /** An old application of lab 2, which the other layers use as an {@code Application<KvCommand>}. */
    public interface OldStore extends OldApplication {
        @Override
        default Object decode(ByteString command) {
            try {
                return KvCommand.parseFrom(command);
            } catch (InvalidProtocolBufferException e) {
                return KvCommand.newBuilder().setOperationValue(-1).build(); // an invalid command, too
            }
        }
    }

    /** An old application of lab 3, which the other layers use as an {@code Application<ConfigCommand>}. */
    public interface OldConfigApplication extends OldApplication {
        @Override
        default Object decode(ByteString command) {
            try {
                return ConfigCommand.parseFrom(command);
            } catch (InvalidProtocolBufferException e) {
                return ConfigCommand.getDefaultInstance(); // an invalid command, too
            }
        }
    }

    /** Replaces the call of the old {@code Application.execute}. */
    public static ExecutionResult execute(Application<Object> application, ByteString command, State state) {
        return application.execute(decode(application, command), state);
    }

    /** Replaces the call of the old {@code Application.read}. */
    public static ByteString read(Application<Object> application, ByteString command, StateReader state) {
        return application.read(decode(application, command), state);
    }

    /** Replaces the call of the old {@code Application.sessionScope}. */
    public static long sessionScope(Application<Object> application, ByteString command) {
        return application.sessionScope(decode(application, command));
    }

    private static Object decode(Application<Object> application, ByteString command) {
        return application instanceof OldApplication ? command : application.decode(command);
    }

    private static ByteString encode(Object command) {
        return command instanceof MessageLite message ? message.toByteString() : (ByteString) command;
    }
}
