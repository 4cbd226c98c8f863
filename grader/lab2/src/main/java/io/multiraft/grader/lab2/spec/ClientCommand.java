// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import io.multiraft.grader.harness.ResultText;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.text.Text;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.KvReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A command that was given to the client under test, and what has become of it. */
final class ClientCommand {

    /** A request that the client has sent for the command. */
    static final class Attempt {
        private final Message request;
        private final long sequence;
        private final long configCount;
        private Optional<KvReply> reply = Optional.empty();
        private long repliedMicros;

        Attempt(Message request, long sequence, long configCount) {
            this.request = request;
            this.sequence = sequence;
            this.configCount = configCount;
        }

        Message request() {
            return request;
        }

        String server() {
            return request.to().text();
        }

        long sentMicros() {
            return request.sentMicros();
        }

        long sequence() {
            return sequence;
        }

        /** How many configurations the client had received when it sent the request. */
        long configCount() {
            return configCount;
        }

        /** The reply that the client has received. */
        Optional<KvReply> reply() {
            return reply;
        }

        /** When the client has received the reply. */
        long repliedMicros() {
            return repliedMicros;
        }

        void replied(KvReply received, long nowMicros) {
            reply = Optional.of(received);
            repliedMicros = nowMicros;
        }
    }

    private final Text name;
    private final KvCommand command;

    private long startMicros;
    private final List<Attempt> attempts = new ArrayList<>();
    private Optional<KvResult> result = Optional.empty();
    private long completedMicros;

    ClientCommand(Text name, KvCommand command) {
        this.name = name;
        this.command = command;
    }

    Text name() {
        return name;
    }

    KvCommand command() {
        return command;
    }

    /** When the command could leave the queue, because all earlier ones had their results. */
    long startMicros() {
        return startMicros;
    }

    void start(long nowMicros) {
        startMicros = nowMicros;
    }

    List<Attempt> attempts() {
        return attempts;
    }

    Optional<Attempt> lastAttempt() {
        return attempts.isEmpty() ? Optional.empty() : Optional.of(attempts.getLast());
    }

    Optional<KvResult> result() {
        return result;
    }

    void complete(KvResult newResult, long nowMicros) {
        result = Optional.of(newResult);
        completedMicros = nowMicros;
    }

    /** The reason for giving up is quoted, because these are the words of the code under test. */
    static Text describe(KvResult result) {
        return result instanceof KvResult.GaveUp gaveUp
                ? Text.of("result.gave-up-because", gaveUp.reason())
                : ResultText.of(result);
    }

    /** Whether the command has got its result at this moment, at which no reply to it has arrived. */
    boolean hasCompletedOnTimer(long nowMicros) {
        return result.isPresent()
                && completedMicros == nowMicros
                && attempts.stream().noneMatch(each -> each.repliedMicros == nowMicros);
    }

    /** The time from the start of the command to its result. */
    long latencyMicros() {
        return completedMicros - startMicros;
    }
}
