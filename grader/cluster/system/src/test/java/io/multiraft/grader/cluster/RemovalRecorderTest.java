// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.multiraft.grader.files.Json;
import io.multiraft.host.rpc.StatusReply;
import io.multiraft.node.Address;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalRecorderTest {
    @Test
    void aServerThatHasLeftIsRecordedButNotOneThatHasYetToJoin(@TempDir Path folder) {
        List<Address> first = Addresses.parse("", "127.0.0.1:20001,127.0.0.1:20002");
        Json.writeDurably(folder.resolve(ClusterFile.FILE_NAME), ClusterFile.forSingleGroup(first));
        LocalMembers file = new LocalMembers(folder);
        Address joining = file.add("kv", Optional.empty());
        StatusReply one =
                StatusReply.newBuilder().addMembers(first.get(0).text()).build();
        RemovalRecorder recorder = new RemovalRecorder(file);

        recorder.observe(
                first.get(0), one.toBuilder().addMembers(first.get(1).text()).build());
        recorder.observe(first.get(0), one.toBuilder().setMembersIndex(5).build());

        assertThat(file.servers("kv")).containsExactly(first.get(0), joining);
    }
}
