// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.server;

import io.grpc.Status;
import io.grpc.StatusException;
import io.multiraft.host.RequestRules;
import io.multiraft.host.rpc.GroupServiceGrpc;
import io.multiraft.host.rpc.StatusServiceGrpc;
import io.multiraft.host.transport.Caller;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RaftServiceGrpc;
import io.multiraft.raft.rpc.RequestVoteRequest;
import io.multiraft.raft.rpc.TimeoutNowRequest;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The rules for the methods that every server has. The host cannot tell whether an entry or a snapshot is valid,
 * because their formats belong to the code of the labs. So only members of the group can act as its leader.
 */
record GroupRequestRules(ServerDefinition definition, Runnable onRequestOfLeader) {
    /** Leaves room for all later elections, so that the term never overflows. */
    private static final long MAX_TERM = 1L << 52;

    /** The addresses of all members must fit into the header of a stream. */
    private static final int MAX_ADDRESS_LENGTH = 300;

    private static final Status NO_MEMBER =
            Status.PERMISSION_DENIED.withDescription("only a member of the group may send this request");

    /** These rules together with those of the definition. */
    RequestRules all() {
        return definition
                .rules()
                .with(RaftServiceGrpc.getRequestVoteMethod(), GroupRequestRules::admitVote)
                .with(RaftServiceGrpc.getPreVoteMethod(), GroupRequestRules::admitVote)
                .with(
                        RaftServiceGrpc.getAppendEntriesMethod(),
                        fromLeader(AppendEntriesRequest::getTerm, AppendEntriesRequest::getLeader))
                .with(
                        RaftServiceGrpc.getInstallSnapshotMethod(),
                        fromLeader(InstallSnapshotRequest::getTerm, InstallSnapshotRequest::getLeader))
                .with(
                        RaftServiceGrpc.getTimeoutNowMethod(),
                        fromLeader(TimeoutNowRequest::getTerm, TimeoutNowRequest::getLeader))
                .with(StatusServiceGrpc.getDigestMethod(), (request, caller) -> {
                    RequestRules.require(request.getId() != 0 || request.getIndex() < 0, "id is missing");
                    return request;
                })
                .with(GroupServiceGrpc.getTransferMethod(), (request, caller) -> {
                    requireAddress("target", request.getTarget());
                    return request;
                })
                .with(GroupServiceGrpc.getForgetMethod(), (request, caller) -> {
                    RequestRules.require(!request.getName().isBlank(), "name is missing");
                    RequestRules.require(
                            request.getNext().getNumber() > 0
                                    && request.getNext().getFirstVersion() > 0,
                            "number and first_version must be positive");
                    return request;
                })
                .with(GroupServiceGrpc.getChangeMembersMethod(), (request, caller) -> {
                    requireAddress("server", request.getServer());
                    return request;
                });
    }

    private static RequestVoteRequest admitVote(RequestVoteRequest request, Caller caller) throws StatusException {
        if (caller == Caller.OTHER_GROUP) {
            throw NO_MEMBER.asException();
        } else if (caller == Caller.CLIENT) {
            requireAddress("candidate", request.getCandidate());
            RequestRules.require(request.getTerm() >= 0 && request.getTerm() <= MAX_TERM, "term is out of range");
            RequestRules.require(
                    request.getLastLogIndex() >= 0 && request.getLastLogTerm() >= 0,
                    "last_log_index and last_log_term must not be negative");
        }
        return request;
    }

    /** Raft answers a request of an older term without changing anything, so a client may send that. */
    private <Q> RequestRules.Rule<Q> fromLeader(ToLongFunction<Q> term, Function<Q, String> leader) {
        return (request, caller) -> {
            if (caller == Caller.MEMBER) {
                onRequestOfLeader.run();
            } else {
                requireAddress("leader", leader.apply(request));
                if (caller == Caller.OTHER_GROUP
                        || term.applyAsLong(request)
                                >= definition.status().get().term()) {
                    throw NO_MEMBER.asException();
                }
            }
            return request;
        };
    }

    private static void requireAddress(String field, String text) throws StatusException {
        RequestRules.require(!text.isBlank(), field + " is missing");
        RequestRules.require(
                text.length() <= MAX_ADDRESS_LENGTH && text.chars().noneMatch(Character::isISOControl),
                field + " is not an address");
    }
}
