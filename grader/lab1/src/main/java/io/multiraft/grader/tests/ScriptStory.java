// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.tests;

import com.google.common.collect.ForwardingList;
import io.multiraft.grader.check.raft.RaftStoryTrait;
import io.multiraft.grader.sim.Message;
import io.multiraft.grader.sim.Observer;
import io.multiraft.grader.sim.SimNode;
import io.multiraft.grader.sim.Simulation;
import io.multiraft.grader.spec.RandomSteps;
import io.multiraft.grader.spec.Story;
import io.multiraft.grader.text.Text;
import io.multiraft.node.Address;
import io.multiraft.node.port.NodeEffect;
import io.multiraft.raft.RaftFactory;
import io.multiraft.raft.Role;
import io.multiraft.raft.rpc.AppendEntriesReply;
import io.multiraft.raft.rpc.AppendEntriesRequest;
import io.multiraft.raft.rpc.InstallSnapshotReply;
import io.multiraft.raft.rpc.InstallSnapshotRequest;
import io.multiraft.raft.rpc.RequestVoteReply;
import io.multiraft.raft.rpc.RequestVoteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Lists what has happened to a server with scripted peers, for the report of a failure. */
final class ScriptStory implements Observer {
    private static final int MAX_EVENTS = 7;

    /** The detail of a report that the server has become a follower. */
    private static final String FOLLOWS = "follows";

    private final Simulation simulation;
    private final List<Text> sentences = new ArrayList<>();
    private final Set<Text> repeatable = new HashSet<>();
    private final Set<String> peers = new HashSet<>();

    /** For each peer, the sentence about the last entries that it was sent, until it replies. */
    private final Map<Address, Text> unanswered = new HashMap<>();

    /** For each server, who has last sent it a chunk of a snapshot. A restart keeps it, as it keeps the chunks. */
    private final Map<Address, Address> snapshotSenders = new HashMap<>();

    /** The sentence about the last proposal. */
    private Optional<Text> proposal = Optional.empty();

    private boolean isShortened;

    ScriptStory(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Makes a server report when it becomes a follower. Its messages show the other roles. */
    static RaftFactory reportingRoles(RaftFactory factory, Consumer<NodeEffect> report) {
        return (config, machine, listener) -> {
            Role[] last = {Role.FOLLOWER};
            return factory.create(config, machine, (term, role) -> {
                if (role == Role.FOLLOWER && last[0] != Role.FOLLOWER) {
                    report.accept(new NodeEffect.Report(UNTRACED_REPORT, term, FOLLOWS));
                }
                last[0] = role;
                listener.onRoleChange(term, role);
            });
        };
    }

    /** A view that changes as the run goes on. */
    List<Text> sentences() {
        return new ForwardingList<>() {
            @Override
            protected List<Text> delegate() {
                return sentencesWithRemark();
            }
        };
    }

    private List<Text> sentencesWithRemark() {
        List<Text> all = new ArrayList<>(sentences);
        if (isShortened || sentences.stream().anyMatch(each -> each.has(RaftStoryTrait.NAMES_ENTRIES))) {
            Text remark = Text.of(isShortened ? "raft.story.shortened" : "raft.story.notation");
            all.add(Text.of(RandomSteps.REMARK, remark));
        }
        return all;
    }

    private void add(Text sentence) {
        sentences.add(sentence);
        simulation.recordSentence(sentence);
        if (sentences.size() > MAX_EVENTS) {
            isShortened = true;
            sentences.remove(IntStream.range(0, sentences.size())
                    .filter(this::isDispensable)
                    .findFirst()
                    .orElse(0));
        }
    }

    /** The story keeps the latest turning point of each kind, and the latest event of each peer. */
    private boolean isDispensable(int position) {
        Text sentence = sentences.get(position);
        List<Text> later = sentences.subList(position + 1, sentences.size());
        if (Story.isEvidence(sentence)) {
            return false;
        }
        return sentence.is(RaftStoryTrait.TURNING_POINT)
                ? later.stream().anyMatch(each -> each.has(sentence.key()))
                : peers.stream()
                        .filter(sentence::contains)
                        .allMatch(peer -> later.stream().anyMatch(each -> each.contains(peer)));
    }

    /** Requests go to several peers, and are sent again. */
    private void addOnce(Text sentence) {
        if (repeatable.add(sentence)) {
            add(sentence);
        }
    }

    /** The test is about to propose a command. Of several in a row, the story has the last one. */
    void onProposal(int bytes) {
        if (!sentences.isEmpty() && sentences.getLast().is(RaftStoryTrait.PROPOSAL)) {
            sentences.removeLast();
            isShortened = true;
        }
        proposal = Optional.of(Text.of("raft-spec.proposes", bytes));
        add(proposal.get());
    }

    /** The server has not accepted that command. */
    void onRefusal(Address server) {
        add(Text.of("raft.story.refuses-command", server));
    }

    /** Keeps the last proposal in the story, as evidence of a failure; false if there was none. */
    boolean markProposalAsEvidence() {
        proposal.ifPresent(this::markAsEvidence);
        return proposal.isPresent();
    }

    private void markAsEvidence(Text sentence) {
        Text marked = Story.asEvidence(sentence);
        simulation.replaceSentence(sentence, marked);
        int position = sentences.lastIndexOf(sentence);
        if (position >= 0) {
            sentences.set(position, marked);
        }
    }

    /** The method of a request, and for an AppendEntries also its entries. */
    static Text describeRequest(Message message) {
        if (!message.methodName().equals("AppendEntries")) {
            return Text.verbatim(message.methodName());
        }
        AppendEntriesRequest request = message.parse(AppendEntriesRequest.parser());
        Text content = request.getEntriesCount() == 0 ? Text.of("raft.story.no-entries") : describeEntries(request);
        return Text.of(
                "raft.story.append-entries", content, entry(request.getPrevLogIndex(), request.getPrevLogTerm()));
    }

    @Override
    public void onBoot(SimNode node) {
        if (node.incarnation() > 1 && !sentences.isEmpty()) {
            repeatable.clear();
            add(Text.of("raft.story.restarts", node.address()));
        }
    }

    @Override
    public void onEffect(SimNode node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Report report) {
            if (FOLLOWS.equals(report.detail())) {
                add(Text.of("raft.story.follows", node.address(), report.number()));
            } else if (report.kind().equals("compacted")) {
                add(Text.of("raft.story.compacts", node.address(), report.number()));
            } else if (report.kind().equals("installed")) {
                Address sender = snapshotSenders.get(node.address());
                add(
                        sender == null
                                ? Text.of("raft.story.installs-unsent", node.address(), report.number())
                                : Text.of("raft.story.installs", node.address(), sender, report.number()));
            }
        } else if (effect instanceof NodeEffect.Applied applied) {
            sentences.remove(Text.of("raft.story.applies", node.address(), applied.index() - 1));
            add(Text.of("raft.story.applies", node.address(), applied.index()));
        }
    }

    @Override
    public void onSend(Message message) {
        peers.add(message.to().text());
        if (message.isReply()) {
            describeReply(message).ifPresent(this::add);
        } else if (message.methodName().equals("RequestVote")) {
            RequestVoteRequest request = message.parse(RequestVoteRequest.parser());
            addOnce(Text.of(
                    "raft.story.campaigns",
                    message.from(),
                    request.getTerm(),
                    entry(request.getLastLogIndex(), request.getLastLogTerm())));
        } else if (message.methodName().equals("AppendEntries")) {
            AppendEntriesRequest request = message.parse(AppendEntriesRequest.parser());
            addOnce(Text.of("raft.story.leads", message.from(), request.getTerm()));
            if (request.getEntriesCount() > 0) {
                sentences.remove(unanswered.get(message.to()));
                String previous = entry(request.getPrevLogIndex(), request.getPrevLogTerm());
                Text sends =
                        Text.of("raft.story.sends", message.from(), message.to(), describeEntries(request), previous);
                unanswered.put(message.to(), sends);
                add(sends);
            }
        } else if (message.methodName().equals("InstallSnapshot")) {
            add(Text.of("raft.story.sends-chunk", message.from(), message.to(), describeChunk(message)));
        }
    }

    @Override
    public void onDeliver(Message message) {
        if (message.isReply()) {
            if (message.methodName().equals("AppendEntries")
                    && message.request().parse(AppendEntriesRequest.parser()).getEntriesCount() > 0) {
                sentences.remove(unanswered.remove(message.from()));
            }
            describeReply(message).ifPresent(this::addOnce);
        } else if (message.methodName().equals("InstallSnapshot")) {
            snapshotSenders.put(message.to(), message.from());
        }
    }

    private static Optional<Text> describeReply(Message reply) {
        return switch (reply.methodName()) {
            case "RequestVote" -> Optional.of(describeVote(reply));
            case "AppendEntries" -> Optional.of(describeAppend(reply));
            case "InstallSnapshot" -> Optional.of(describeChunkReply(reply));
            default -> Optional.empty();
        };
    }

    private static Text describeVote(Message reply) {
        RequestVoteReply vote = reply.parse(RequestVoteReply.parser());
        return Text.of(
                vote.getVoteGranted() ? "raft.story.votes" : "raft.story.denies",
                reply.from(),
                reply.to(),
                vote.getTerm());
    }

    private static Text describeAppend(Message reply) {
        AppendEntriesRequest request = reply.request().parse(AppendEntriesRequest.parser());
        boolean isAccepted = reply.parse(AppendEntriesReply.parser()).getSuccess();
        return Text.of(
                isAccepted ? "raft.story.accepts" : "raft.story.rejects",
                reply.from(),
                describeEntries(request),
                entry(request.getPrevLogIndex(), request.getPrevLogTerm()),
                reply.to(),
                request.getTerm());
    }

    private static Text describeChunkReply(Message reply) {
        InstallSnapshotReply content = reply.parse(InstallSnapshotReply.parser());
        String answer = content.getDone() ? "done" : "next_offset " + content.getNextOffset();
        return Text.of("raft.story.answers-chunk", reply.from(), answer, describeChunk(reply.request()));
    }

    private static Text describeChunk(Message request) {
        InstallSnapshotRequest chunk = request.parse(InstallSnapshotRequest.parser());
        return Text.of("raft.story.chunk", chunk.getOffset(), chunk.getLastIncludedIndex());
    }

    private static Text describeEntries(AppendEntriesRequest request) {
        int count = request.getEntriesCount();
        if (count == 0) {
            return Text.of("raft.story.heartbeat");
        }
        long lastTerm = request.getEntries(count - 1).getTerm();
        return Text.of("raft.story.entries", count, entry(request.getPrevLogIndex() + count, lastTerm));
    }

    private static String entry(long index, long term) {
        return index + "@" + term;
    }
}
