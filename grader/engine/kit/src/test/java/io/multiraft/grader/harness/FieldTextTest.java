// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.multiraft.config.ConfigCommands;
import io.multiraft.config.rpc.ConfigServiceGrpc;
import io.multiraft.grader.text.Language;
import io.multiraft.service.record.LoggedCommand;
import io.multiraft.shard.rpc.PullRequest;
import io.multiraft.storage.Keys;
import org.junit.jupiter.api.Test;

class FieldTextTest {

    @Test
    void aLongValueKeepsItsEndAndATokenThatItHasTwice() {
        ByteString value = ByteString.copyFromUtf8("1.1;1.2;1.3;1.4;1.5;1.6;1.7;1.7;1.8;1.9;2.1;2.2;2.3;2.4;2.5;");

        assertThat(FieldText.of(value)).isEqualTo("\"…1.7;1.7;…2.2;2.3;2.4;2.5;\" (60 bytes)");
    }

    @Test
    void fieldsInWhichZeroIsMeaningfulAreAlwaysShown() {
        assertThat(FieldText.of(PullRequest.newBuilder().setGid(2).setVersion(3).build()))
                .isEqualTo("gid=2 bucket=0 version=3");
        assertThat(FieldText.of(ConfigCommands.query(0))).isEqualTo("query={version=0}");
    }

    @Test
    void shortDataOfAClientIsShownByteByByte() {
        assertThat(FieldText.ofData(ByteString.fromHex("41ff"))).isEqualTo("\"A\\xff\"");
        assertThat(FieldText.ofData(ByteString.copyFrom(new byte[100]))).isEqualTo("100 bytes");
    }

    @Test
    void bytesOfAnUnknownFormatAreDescribedByTheTextsInThem() {
        ByteString bytes = Keys.ofLong(7).concat(Keys.ofText("made:")).concat(Keys.ofLong(1));
        assertThat(FieldText.of(bytes)).isEqualTo("21 bytes with \"made:\"");
        assertThat(FieldText.of(Keys.ofLong(7))).isEqualTo("8 bytes");
    }

    @Test
    void keysAreShownAsTextsAndNumbers() {
        assertThat(FieldText.ofKey(Keys.ofText("votedFor"))).isEqualTo("votedFor");
        assertThat(FieldText.ofKey(Keys.ofText("log/").concat(Keys.ofLong(5)))).isEqualTo("log/5");
        assertThat(FieldText.ofKey(Keys.ofLong(0).concat(Keys.ofLong(3)))).isEqualTo("0/3");
        assertThat(FieldText.ofKey(Keys.ofText("log/5"))).isEqualTo("\"log/5\"");
        assertThat(FieldText.ofKey(Keys.ofLong(-1))).isEqualTo("8 bytes");
    }

    @Test
    void commandsInAnUnknownFormatStillShowTheSession() {
        assertThat(textOfLogged(Keys.ofText("made:").concat(Keys.ofLong(1))))
                .isEqualTo("13 bytes with \"made:\" (client 10, sequence 2)");
        assertThat(textOfLogged(ConfigCommands.move(0, 4).toByteString()))
                .isEqualTo("move={bucket=0 gid=4} (client 10, sequence 2)");
    }

    private static String textOfLogged(ByteString command) {
        LoggedCommand logged = LoggedCommand.newBuilder()
                .setClientId(0x10) // client IDs are shown in hexadecimal
                .setSequence(2)
                .setCommand(command)
                .build();
        return CommandText.of(logged.toByteString(), ConfigServiceGrpc.SERVICE_NAME, Language.ENGLISH);
    }
}
