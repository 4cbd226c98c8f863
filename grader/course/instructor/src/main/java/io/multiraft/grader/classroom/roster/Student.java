// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom.roster;

import io.multiraft.grader.sim.UntrustedText;
import java.util.List;
import java.util.stream.Stream;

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

    /** The accounts without Moodle's number, which changes with each assignment. */
    List<String> lastingAccounts() {
        return accounts.stream()
                .filter(account -> !account.startsWith(MoodleWorksheet.PARTICIPANT))
                .toList();
    }

    /** Whether {@code text} contains a word of the student's name or of an account. */
    public boolean resembles(String text) {
        String letters = Words.of(text).joined();
        return Stream.concat(names.stream(), accounts.stream())
                .flatMap(name -> Words.of(name).words().stream())
                .anyMatch(word -> word.length() > 1 && letters.contains(word));
    }

    Student withCells(List<String> newCells) {
        return new Student(key, names, accounts, newCells);
    }

    Student withCell(int column, String value) {
        return withCells(Roster.withCell(cells, column, value));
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
