package io.multiraft.lab1;

import com.google.protobuf.ByteString;
import io.multiraft.node.*;
import io.multiraft.raft.*;
import io.multiraft.raft.rpc.*;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;

/** Step 1A in a design that uses no class of the skeleton. */
class Server implements Raft {
    /** Has the name of a class of the skeleton. */
    record Quorum(int size, List<Address> votes) {
        boolean majority() {
            return 2 * votes.stream().distinct().count() > size;
        }
    }

    RaftConfig group;
    RoleListener listener;
    NodeContext net;
    Role role = Role.FOLLOWER;
    long term;
    String choice;
    Address leader;

    Server(RaftConfig group, StateMachine unused, RoleListener listener) {
        this.group = group;
        this.listener = listener;
    }

    public void start(NodeContext context, Services services) {
        // throw new TodoException("1A", "start");
        net = context;
        services.handle(RaftServiceGrpc.getRequestVoteMethod(), this::onVote);
        services.handle(RaftServiceGrpc.getAppendEntriesMethod(), this::onAppend);
        waitForLeader();
    }

    void waitForLeader() {
        long min = group.options().electionTimeoutMin().toNanos();
        long max = group.options().electionTimeoutMax().toNanos();
        net.setTimer("clock", Duration.ofNanos(net.random().nextLong(min, max)), this::campaign);
    }

    void become(Role next, Address newLeader) {
        role = next;
        leader = newLeader;
        listener.onRoleChange(term, role);
    }

    void see(long other) {
        if (other > term) {
            if (role == Role.LEADER) waitForLeader();
            term = other;
            choice = null;
            become(Role.FOLLOWER, null);
        }
    }

    void campaign() {
        // TODO 1A
        long mine = ++term;
        choice = net.self().text();
        become(Role.CANDIDATE, null);
        waitForLeader();
        Quorum quorum = new Quorum(group.members().size(), new ArrayList<>());
        Consumer<Address> count = voter -> {
            quorum.votes().add(voter);
            if (term == mine && role == Role.CANDIDATE && quorum.majority()) {
                become(Role.LEADER, net.self());
                beat();
            }
        };
        var request = RequestVoteRequest.newBuilder().setTerm(term).setCandidate(choice).build();
        for (Address peer : others()) {
            net.call(peer, RaftServiceGrpc.getRequestVoteMethod(), request, CallOptions.DEFAULT, reply -> {
                see(reply.getTerm());
                if (reply.getVoteGranted()) count.accept(peer);
            });
        }
        count.accept(net.self());
    }

    void beat() {
        var request = AppendEntriesRequest.newBuilder().setTerm(term).setLeader(net.self().text()).build();
        for (Address peer : others()) {
            net.call(peer, RaftServiceGrpc.getAppendEntriesMethod(), request, CallOptions.DEFAULT,
                    reply -> see(reply.getTerm()));
        }
        net.setTimer("clock", group.options().heartbeatInterval(), this::beat);
    }

    List<Address> others() {
        return group.members().stream().filter(each -> !each.equals(net.self())).toList();
    }

    RequestVoteReply onVote(RequestVoteRequest request) {
        see(request.getTerm());
        boolean yes = request.getTerm() == term && (choice == null || choice.equals(request.getCandidate()));
        if (yes) {
            choice = request.getCandidate();
            waitForLeader();
        }
        return RequestVoteReply.newBuilder().setTerm(term).setVoteGranted(yes).build();
    }

    AppendEntriesReply onAppend(AppendEntriesRequest request) {
        see(request.getTerm());
        boolean current = request.getTerm() == term;
        if (current) {
            leader = new Address(request.getLeader());
            if (role != Role.FOLLOWER) become(Role.FOLLOWER, leader);
            waitForLeader();
        }
        return AppendEntriesReply.newBuilder().setTerm(term).setSuccess(current).build();
    }

    public RaftStatus status() {
        return new RaftStatus(role, term, Optional.ofNullable(leader), 0, 0, 1, 0);
    }

    public Proposal propose(ByteString command) {
        throw new TodoException("1B", "next week");
    }

    public void compact(long index) {}

    public void readIndex(Consumer<ReadIndex> onResult) {}
}
