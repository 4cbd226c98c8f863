// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.clusterpage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.grader.files.FileAccess;
import io.multiraft.grader.testing.Polling;
import io.multiraft.host.server.ClientHost;
import io.multiraft.kv.KvClient;
import io.multiraft.kv.KvResult;
import io.multiraft.kv.rpc.KvCommand;
import io.multiraft.kv.rpc.Operation;
import io.multiraft.node.Address;
import io.multiraft.node.NodeContext;
import io.multiraft.node.Services;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckedLoadTest {
    @TempDir
    private Path folder;

    private static KvResult found(String value) {
        return new KvResult.Found(ByteString.copyFromUtf8(value));
    }

    @Test
    void aLoadWritesNewKeysAndDeletesThemAlthoughSomeDeletesHaveNoResult() throws Exception {
        MapClient store = new MapClient();
        CheckedLoad load = loadOf(store);

        String first = load.start();
        Polling polling = new Polling();
        while (load.counts().checked() == 0) {
            polling.pause(load.counts());
        }
        assertThat(store.values.keySet()).isNotEmpty().allMatch(key -> key.startsWith(first));
        assertThat(load.stop()).isNotDone();
        assertThat(load.start()).isNotEqualTo(first);
        store.isDeleting = true;
        load.stop().join();

        assertThat(store.values).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theKeysThatAProcessHasLeftAreDeletedAfterTheNextStart() {
        MapClient store = new MapClient();
        String prefix = new LoadMarkers(folder).add();
        List.of(prefix + "0", prefix + "63", "page-load/of-the-user").forEach(key -> store.values.put(key, "1"));
        store.isDeleting = true;

        loadOf(store).deleteLeftovers().join();

        assertThat(store.values).containsOnlyKeys("page-load/of-the-user");
        assertThat(folder).isEmptyDirectory();
    }

    private CheckedLoad loadOf(KvClient store) {
        return new CheckedLoad(
                count -> FileAccess.unchecked(
                        () -> ClientHost.open(new Address("load"), Collections.nCopies(count, store))),
                folder);
    }

    private static final class MapClient implements KvClient {
        private final Map<String, String> values = new ConcurrentHashMap<>();
        private volatile boolean isDeleting;

        @Override
        public void start(NodeContext context, Services services) {}

        @Override
        public void execute(KvCommand command, Consumer<KvResult> onResult) {
            String key = command.getKey().toStringUtf8();
            if (command.getOperation() == Operation.GET) {
                onResult.accept(found(values.get(key)));
            } else if (command.getOperation() == Operation.PUT) {
                values.put(key, command.getValue().toStringUtf8());
                onResult.accept(new KvResult.Done());
            } else if (isDeleting) {
                values.remove(key);
                onResult.accept(new KvResult.Done());
            } else {
                onResult.accept(new KvResult.GaveUp("no leader"));
            }
        }
    }

    @Test
    void aWriteIsLostIfItsKeyHasAnOlderValueOrNone() {
        assertThat(List.of(found("6"), found("other"), new KvResult.NoSuchKey()))
                .allMatch(result -> CheckedLoad.isLost(7, result));
    }

    @Test
    void aLaterWriteOrAReadWithoutAResultProvesNoLoss() {
        assertThat(List.of(found("7"), found("8"), new KvResult.GaveUp("")))
                .noneMatch(result -> CheckedLoad.isLost(7, result));
    }
}
