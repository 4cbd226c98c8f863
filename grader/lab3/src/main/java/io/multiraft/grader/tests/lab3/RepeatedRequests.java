// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests.lab3;

import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigCommand;
import io.multiraft.config.rpc.ConfigReply;
import io.multiraft.config.rpc.ErrorCode;
import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import io.multiraft.grader.check.config.CommandRules;
import io.multiraft.grader.tests.ConfigTrial;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A server gets the same request directly before and after it catches up. It must then reply like a server that has only
 * executed the changes, so it must remember nothing that has become wrong, not even that a request has failed.
 */
final class RepeatedRequests {
    private static final int BUCKETS = 2;

    /** Any so many consecutive runs share the requests among them. */
    private static final int RUNS = 4;

    /** Each of these is valid in some of the versions that they create, and invalid in others. */
    private static final List<ConfigCommand> CHANGES = List.of(
            join(1, "a"),
            join(2, "b"),
            ConfigCommands.move(0, 2),
            ConfigCommands.leave(List.of(1L)),
            join(3, "a"),
            ConfigCommands.leave(List.of(2L, 3L)));

    private record Request(ConfigCommand command, boolean isRead) {
        ConfigReply sendTo(ApplicationUnderTest server) {
            return isRead ? server.read(command) : server.execute(command);
        }
    }

    private RepeatedRequests() {}

    static void check(ConfigTrial trial) {
        for (int missed = 1; missed <= 2; missed++) {
            for (int known = 0; known + missed <= CHANGES.size(); known++) {
                List<Request> requests = requests(known);
                for (int i = Math.floorMod(trial.seed(), RUNS); i < requests.size(); i += RUNS) {
                    Request request = requests.get(i);
                    List<ConfigCommand> log = CHANGES.subList(0, known + missed);
                    check(trial, request, log, known, /* bySnapshot= */ true);
                    check(trial, request, log, known, /* bySnapshot= */ false);
                    trial.reportProgress();
                }
            }
        }
    }

    private static List<Request> requests(int version) {
        Stream<Request> queries = LongStream.of(ConfigCommands.LATEST, version, version + 1, version + 2)
                .mapToObj(ConfigCommands::query)
                .flatMap(query -> Stream.of(new Request(query, true), new Request(query, false)));
        return Stream.concat(queries, CHANGES.stream().map(change -> new Request(change, false)))
                .toList();
    }

    /** The server has executed the first {@code known} commands of {@code log} when the request first arrives. */
    private static void check(
            ConfigTrial trial, Request request, List<ConfigCommand> log, int known, boolean bySnapshot) {
        ApplicationUnderTest server = ApplicationUnderTest.withEmptyState(trial, BUCKETS);
        ApplicationUnderTest other = ApplicationUnderTest.withEmptyState(trial, BUCKETS);
        log.subList(0, known).forEach(server::execute);
        log.subList(0, known).forEach(other::execute);
        ConfigReply first = request.sendTo(server);
        if (!request.command().hasQuery() && first.getError() == ErrorCode.OK) {
            request.sendTo(other);
        }
        List<ConfigCommand> missed = log.subList(known, log.size());
        missed.forEach(other::execute);
        if (bySnapshot) {
            server.installSnapshotOf(other);
        } else {
            missed.forEach(server::execute);
        }
        ConfigReply expected = request.sendTo(other);
        ConfigReply second = request.sendTo(server);
        Violation.require(
                withoutReason(second).equals(withoutReason(expected)),
                Property.DETERMINISM,
                Property.CONFIG_HISTORY,
                () -> {
                    Text changes = Text.join(
                            "text.join.and",
                            missed.stream().map(CommandRules::describe).toList());
                    return Text.of(
                            "config.outdated-reply",
                            known,
                            CommandRules.describe(request.command()),
                            ConfigModelTest.describe(first),
                            bySnapshot
                                    ? Text.of("config.catches-up-by-snapshot", changes)
                                    : Text.of("config.catches-up-by-log", changes),
                            ConfigModelTest.describe(second),
                            ConfigModelTest.describe(expected));
                });
    }

    private static ConfigReply withoutReason(ConfigReply reply) {
        return reply.toBuilder().clearMessage().build();
    }

    private static ConfigCommand join(long gid, String address) {
        return ConfigCommands.join(Map.of(gid, List.of(new Address(address))));
    }
}
