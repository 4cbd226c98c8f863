// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

import com.google.common.collect.ImmutableSet;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.multiraft.host.rpc.KnownGroup;
import io.multiraft.node.Address;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The cluster that a client means. The client names it in the headers of each call and of each stream, and a server of
 * any other cluster refuses these before its node sees them (ADR 53).
 *
 * @param directoryIds the ids of the data directories of a majority of the config servers, or of another group. Copies
 *     and backups have the same ids. Empty if any cluster will do
 * @param directoryKeys for an address, the {@link DirectoryKey} of the one directory on which its server must run
 */
public record RequiredCluster(Set<String> directoryIds, Function<Address, Optional<String>> directoryKeys) {
    /** Whichever servers answer. */
    public static final RequiredCluster ANY = new RequiredCluster(Set.of(), server -> Optional.empty());

    private static final Metadata.Key<String> IDS =
            Metadata.Key.of("multiraft-cluster", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("multiraft-directory", Metadata.ASCII_STRING_MARSHALLER);

    /** The trailer of a refusal, with the path of the server's data directory in UTF-8. */
    private static final Metadata.Key<byte[]> REFUSING_DIRECTORY =
            Metadata.Key.of("multiraft-refusing-directory-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** A copy that requires the cluster of {@code group}, which must be {@linkplain KnownGroups#isComplete complete}. */
    public RequiredCluster withGroup(KnownGroup group) {
        return new RequiredCluster(Set.copyOf(group.getDirectoriesList()), directoryKeys);
    }

    /** The headers of a call to {@code server}. */
    public Metadata headersFor(Address server) {
        Metadata headers = new Metadata();
        directoryIds.forEach(id -> headers.put(IDS, id));
        directoryKeys.apply(server).ifPresent(key -> headers.put(KEY, key));
        return headers;
    }

    /** The answer of the server with this data directory to a call that is meant for another cluster. */
    public static StatusException refusal(Path directory) {
        Metadata trailers = new Metadata();
        trailers.put(REFUSING_DIRECTORY, directory.toString().getBytes(StandardCharsets.UTF_8));
        return Status.NOT_FOUND
                .withDescription("the server belongs to another cluster; its data directory is " + directory)
                .asException(trailers);
    }

    /** If {@code failure} is a {@link #refusal}, the data directory of the server that has sent it. */
    public static Optional<String> refusingDirectory(Throwable failure) {
        return Optional.ofNullable(Status.trailersFromThrowable(failure))
                .map(trailers -> trailers.get(REFUSING_DIRECTORY))
                .map(path -> new String(path, StandardCharsets.UTF_8));
    }

    /** Lets {@code guard} check the headers of all calls. */
    static ServerInterceptor checkedBy(ConnectionGuard guard) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                Set<String> ids = headers.containsKey(IDS) ? ImmutableSet.copyOf(headers.getAll(IDS)) : Set.of();
                try {
                    guard.check(ids, Optional.ofNullable(headers.get(KEY)));
                } catch (StatusException e) {
                    call.close(e.getStatus(), Objects.requireNonNullElseGet(e.getTrailers(), Metadata::new));
                    return new ServerCall.Listener<>() {};
                }
                return next.startCall(call, headers);
            }
        };
    }
}
