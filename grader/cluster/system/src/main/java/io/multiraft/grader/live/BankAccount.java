// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.live;

import io.multiraft.grader.check.Property;
import io.multiraft.grader.check.Violation;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of an account of the {@link Bank}.
 *
 * @param transfers how many transfers have changed it. This shows a lost transfer, which leaves the total as it is
 */
record BankAccount(long balance, long transfers) {
    static final BankAccount NEW = new BankAccount(100, 0);

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,15}) after (\\d{1,15})");

    /** Throws a {@link Violation} if no client has written such a value. */
    static BankAccount parse(Optional<String> value) {
        Matcher matcher = FORMAT.matcher(value.orElse(""));
        if (!matcher.matches()) {
            throw violation("An account of the bank "
                    + value.map(text -> "has the value '" + text + "', which no client has written.")
                            .orElse("has vanished."));
        }
        return new BankAccount(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
    }

    String text() {
        return balance + " after " + transfers;
    }

    BankAccount plus(long amount) {
        return new BankAccount(balance + amount, transfers + 1);
    }

    /** Throws a {@link Violation} unless {@code all} accounts can result from so many whole transfers. */
    static void audit(List<BankAccount> all, long minTransfers, long maxTransfers) {
        long total = all.stream().mapToLong(BankAccount::balance).sum();
        long changes = all.stream().mapToLong(BankAccount::transfers).sum();
        if (total != NEW.balance * all.size()) {
            throw violation("An audit of the bank has read a total of " + total + " instead of "
                    + NEW.balance * all.size() + ". The balances are "
                    + all.stream().map(BankAccount::balance).toList() + ".");
        } else if (changes % 2 != 0 || changes < 2 * minTransfers || changes > 2 * maxTransfers) {
            throw violation("An audit of the bank has counted " + changes
                    + " changes of accounts. But each transfer makes two, and between " + minTransfers + " and "
                    + maxTransfers + " transfers have committed.");
        }
    }

    private static Violation violation(String message) {
        return new Violation(Property.LINEARIZABILITY, message);
    }
}
