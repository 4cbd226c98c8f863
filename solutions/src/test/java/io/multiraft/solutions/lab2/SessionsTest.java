// SPDX-License-Identifier: Apache-2.0
package io.multiraft.solutions.lab2;

import static io.multiraft.solutions.Cursors.readAll;
import static io.multiraft.storage.Keys.ofText;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.service.Outcome;
import io.multiraft.service.PrefixedStorage;
import io.multiraft.service.record.Session;
import io.multiraft.storage.MemoryStorage;
import io.multiraft.storage.StoredRecord;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final MemoryStorage storage = new MemoryStorage(MemoryStorage.Image.EMPTY);
    private final Sessions sessions = new Sessions(new PrefixedStorage(storage, "data", ofText("session/")));

    @Test
    void aNewCommandIsNotADuplicate() {
        assertThat(Sessions.checkDuplicate(Optional.empty(), 1)).isEmpty();
        assertThat(Sessions.checkDuplicate(Optional.of(session(4, "x")), 5)).isEmpty();
        assertThat(Sessions.checkDuplicate(Optional.of(session(4, "x")), 900)).isEmpty();
    }

    @Test
    void aDuplicateGetsTheRecordedReply() {
        assertThat(Sessions.checkDuplicate(Optional.of(session(4, "x")), 4)).contains(new Outcome.Replied(ofText("x")));
    }

    @Test
    void anEarlierCommandIsSuperseded() {
        assertThat(Sessions.checkDuplicate(Optional.of(session(4, "x")), 3)).contains(new Outcome.Superseded());
    }

    @Property(seed = "20261125")
    void clientsAndScopesAreDistinguishedByAll64Bits(@ForAll long id, @ForAll long otherId) {
        Sessions fresh = new Sessions(
                new PrefixedStorage(new MemoryStorage(MemoryStorage.Image.EMPTY), "data", ofText("session/")));
        fresh.recordReply(7, id, 1, ofText("first"));
        fresh.recordReply(8, id, 2, ofText("second"));
        if (otherId != id) {
            fresh.recordReply(7, otherId, 3, ofText("third"));
        }
        assertThat(fresh.find(7, id)).contains(session(1, "first"));
        assertThat(fresh.find(8, id)).contains(session(2, "second"));
        assertThat(fresh.find(id, 7).isPresent()).isEqualTo(id == 7);
    }

    @Test
    void idsThatDifferOnlyInTheirHigh32BitsAreDifferentClients() {
        sessions.recordReply(0, 5, 1, ofText("a"));
        assertThat(sessions.find(0, 5 + (1L << 32))).isEmpty();
    }

    @Test
    void mergingSessionsKeepsTheNewerOne() {
        sessions.recordReply(1, 10, 3, ofText("ten"));
        sessions.recordReply(1, -11, 8, ofText("eleven"));
        sessions.recordReply(2, 10, 4, ofText("newer"));
        sessions.recordReply(2, -11, 7, ofText("older"));
        readAll(sessions.scan(1, ByteString.EMPTY)).forEach(session -> sessions.merge(2, session));
        assertThat(sessions.find(2, 10)).contains(session(4, "newer"));
        assertThat(sessions.find(2, -11)).contains(session(8, "eleven"));
        assertThat(readAll(sessions.scan(2, ByteString.EMPTY))).hasSize(2);
    }

    @Test
    void aScanResumesFromAGivenKey() {
        sessions.recordReply(1, 10, 1, ofText("a"));
        sessions.recordReply(1, 20, 1, ofText("b"));
        sessions.recordReply(1, -1, 1, ofText("c"));
        List<StoredRecord> all = readAll(sessions.scan(1, ByteString.EMPTY));
        assertThat(all).hasSize(3);
        assertThat(readAll(sessions.scan(1, all.get(1).key()))).isEqualTo(all.subList(1, 3));
    }

    @Test
    void dropDeletesTheSessionsOfOneScopeOnly() {
        for (long scope : new long[] {-1, 0, 1, 255, 256}) {
            sessions.recordReply(scope, 1, 1, ofText("a"));
        }
        sessions.drop(255);
        assertThat(sessions.find(255, 1)).isEmpty();
        for (long scope : new long[] {-1, 0, 1, 256}) {
            assertThat(sessions.find(scope, 1)).isPresent();
        }
        sessions.drop(-1);
        assertThat(sessions.find(-1, 1)).isEmpty();
    }

    private static Session session(long sequence, String reply) {
        return Session.newBuilder()
                .setSequence(sequence)
                .setReply(ofText(reply))
                .build();
    }
}
