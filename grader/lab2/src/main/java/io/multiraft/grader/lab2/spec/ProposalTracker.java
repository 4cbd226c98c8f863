// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.lab2.spec;

import com.google.protobuf.ByteString;
import io.multiraft.grader.lab2.spec.ServiceRequest.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the requests to which a proposed entry belongs, without knowing how the service encodes its entries, and counts
 * requests and entries. A service may propose a command at once or in a later event, alone or together with others.
 */
final class ProposalTracker {
    /** The requests that the service may still propose, in the order of their arrival. */
    private final List<ServiceRequest> unproposed = new ArrayList<>();

    /** The request that the service is being given right now. */
    private Optional<ServiceRequest> current = Optional.empty();

    private boolean usesReadIndex;
    private long requests;
    private long commandBytes;
    private long entries;
    private long entryBytes;

    /** Runs {@code call}, which passes {@code request} to the service. */
    void receive(ServiceRequest request, Runnable call) {
        requests++;
        commandBytes += request.command().command().getSerializedSize();
        unproposed.removeIf(each -> !each.isUnproposed());
        unproposed.add(request);
        runWith(Optional.of(request), call);
    }

    /** Runs a call from Raft to the service. What the service proposes meanwhile is not for the current request. */
    void callBack(Runnable call) {
        runWith(Optional.empty(), call);
    }

    private void runWith(Optional<ServiceRequest> request, Runnable call) {
        Optional<ServiceRequest> outer = current;
        current = request;
        call.run();
        current = outer;
    }

    /** Whether the service is being given a request right now. */
    boolean isReceiving() {
        return current.isPresent();
    }

    /** Records that the service asks for a read index, and so does not put reads into the log. */
    void readIndexRequested() {
        usesReadIndex = true;
    }

    boolean usesReadIndex() {
        return usesReadIndex;
    }

    /** Forgets the requests, as a crash does. */
    void crash() {
        unproposed.clear();
    }

    /** The requests whose commands are in {@code entry}, which the service proposes now. */
    List<ServiceRequest> requestsIn(ByteString entry) {
        if (current.isPresent()) {
            return List.of(current.get());
        }
        List<ServiceRequest> candidates = unproposed.stream()
                .filter(request -> request.isUnproposed() && !(usesReadIndex && request.method() == Method.READ))
                .toList();
        String bytes = entry.toString(StandardCharsets.ISO_8859_1);
        List<ServiceRequest> found = new ArrayList<>();
        int from = 0;
        for (ServiceRequest request : candidates) {
            String command = request.command().command().toByteString().toString(StandardCharsets.ISO_8859_1);
            int start = bytes.indexOf(command, from);
            if (start >= 0) {
                found.add(request);
                from = start + command.length();
            }
        }
        // if the service encodes commands in another way, it has proposed the oldest one
        return found.isEmpty() ? candidates.stream().limit(1).toList() : found;
    }

    /** Records that Raft has accepted {@code entry}. */
    void accepted(ByteString entry) {
        entries++;
        entryBytes += entry.size();
    }

    long requests() {
        return requests;
    }

    /** Size of the commands of all requests. */
    long commandBytes() {
        return commandBytes;
    }

    long entries() {
        return entries;
    }

    long entryBytes() {
        return entryBytes;
    }
}
