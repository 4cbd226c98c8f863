// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.describe;

import com.google.protobuf.ByteString;
import io.multiraft.grader.harness.CommandText;
import io.multiraft.grader.harness.FieldText;
import io.multiraft.grader.text.Text;
import io.multiraft.service.record.Session;
import io.multiraft.storage.Keys;
import io.multiraft.storage.StoredRecord;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lab 2: sessions. Their format is the student's, so they are recognised by the numbers that clients have sent. */
final class SessionFacts {
    private SessionFacts() {}

    /** Empty for the session of a coordinator: what matters there are locks and records. */
    static Optional<Fact> of(StoredRecord session, int bucket, RunNames names) {
        Optional<RunNames.Client> client = clientOf(session, names);
        if (client.isPresent() && client.get().isCoordinator()) {
            return Optional.empty();
        }
        String owner = client.isPresent()
                ? client.get().name() + sequenceIn(session.value(), client.get())
                : FieldText.ofKey(session.key());
        String id = "session:" + bucket + ":"
                + HexFormat.of().formatHex(session.key().toByteArray());
        String words = client.filter(RunNames.Client::sharesName).isPresent()
                ? Text.format("describe.further-session", owner)
                : Text.format("describe.session", owner);
        return Optional.of(new Fact(Fact.Kind.SESSION, id, bucket, words));
    }

    private static Optional<RunNames.Client> clientOf(StoredRecord session, RunNames names) {
        for (Map.Entry<Long, RunNames.Client> client : names.clients().entrySet()) {
            if (namesClient(session.key(), client.getKey())) {
                return Optional.of(client.getValue());
            }
        }
        return Optional.empty();
    }

    private static boolean namesClient(ByteString key, long clientId) {
        return key.endsWith(Keys.ofLong(clientId))
                || List.of(Long.toString(clientId), Long.toHexString(clientId))
                        .contains(key.toStringUtf8().replaceFirst("(?s).*[/:]", ""));
    }

    /** Empty unless the record begins with a sequence number that the client can have used. */
    private static String sequenceIn(ByteString record, RunNames.Client client) {
        long sequence = CommandText.parse(Session.parser(), record)
                .map(Session::getSequence)
                .orElseGet(() -> record.size() < Long.BYTES ? 0 : Keys.toLong(record, 0));
        return sequence > 0 && sequence <= client.sequence() ? " #" + sequence : "";
    }
}
