// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.multiraft.grader.check.Violation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BankAccountTest {
    private static final List<BankAccount> AFTER_ONE_TRANSFER =
            List.of(BankAccount.NEW.plus(-5), BankAccount.NEW.plus(5));

    @Test
    void anAuditNoticesAWholeTransferThatIsLostOrShouldHaveAborted() {
        BankAccount.audit(AFTER_ONE_TRANSFER, 1, 1);
        assertThatThrownBy(() -> BankAccount.audit(AFTER_ONE_TRANSFER, 2, 3)).isInstanceOf(Violation.class);
        assertThatThrownBy(() -> BankAccount.audit(AFTER_ONE_TRANSFER, 0, 0)).isInstanceOf(Violation.class);
    }

    @Test
    void aMissingOrDamagedAccountIsAViolation() {
        assertThatThrownBy(() -> BankAccount.parse(Optional.empty())).hasMessageContaining("vanished");
        assertThatThrownBy(() -> BankAccount.parse(Optional.of("-1 after 1"))).hasMessageContaining("no client");
    }
}
