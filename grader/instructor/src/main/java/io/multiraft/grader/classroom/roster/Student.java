// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import io.multiraft.grader.sim.UntrustedText;
import java.util.List;

/**
 * A row of the class list.
 *
 * @param key identifies the student in the results folder and in tables; usually the id, and always a valid file name
 * @param names the name in each of its columns; may be empty
 * @param accounts all ids, logins and e-mail addresses
 * @param cells the row as it is in the class list
 */
public record Student(String key, List<String> names, List<String> accounts, List<String> cells) {

    /** The name for tables; empty if the class list has none. */
    public String name() {
        return names.isEmpty() ? "" : names.get(0);
    }

    Student withKey(String newKey) {
        return new Student(newKey, names, accounts, cells);
    }

    /** The key and the name, for messages. */
    @Override
    public String toString() {
        return UntrustedText.printable(name().isEmpty() || name().equals(key) ? key : key + " " + name());
    }
}
