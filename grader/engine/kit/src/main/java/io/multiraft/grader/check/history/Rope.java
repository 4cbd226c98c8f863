// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.history;

/**
 * An immutable string to which more can be appended without copying it. The search keeps every state that it has
 * visited, so copies of a value with thousands of appends would need too much memory. The hash code is that of the
 * equal {@link String}.
 */
public final class Rope {
    private static final Rope EMPTY = new Rope(null, "", 0, 0);

    /** The rope to which {@code suffix} was appended; null if that rope was empty. */
    private final Rope prefix;

    private final String suffix;
    private final int length;
    private final int hash;

    private Rope(Rope prefix, String suffix, int length, int hash) {
        this.prefix = prefix;
        this.suffix = suffix;
        this.length = length;
        this.hash = hash;
    }

    /** A rope with the characters of {@code value}. */
    public static Rope of(String value) {
        return EMPTY.concat(value);
    }

    /** This rope followed by {@code appended}. */
    public Rope concat(String appended) {
        if (appended.isEmpty()) {
            return this;
        }
        int nextHash = hash;
        for (int i = 0; i < appended.length(); i++) {
            nextHash = 31 * nextHash + appended.charAt(i);
        }
        return new Rope(length == 0 ? null : this, appended, length + appended.length(), nextHash);
    }

    /** Whether this rope has the same characters as {@code value}. */
    public boolean contentEquals(String value) {
        if (value.length() != length || value.hashCode() != hash) {
            return false;
        }
        int end = length;
        for (Rope each = this; each != null; each = each.prefix) {
            end -= each.suffix.length();
            if (!value.startsWith(each.suffix, end)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Rope rope
                && rope.hash == hash
                && rope.length == length
                && hasEqualCharacters(this, rope);
    }

    /** Compares two ropes of equal length backwards, and stops early when it reaches a prefix that both share. */
    @SuppressWarnings("ReferenceEquality") // the same object needs no comparison of characters
    private static boolean hasEqualCharacters(Rope one, Rope other) {
        int remaining = one.suffix.length(); // number of characters of the current suffix that are still to be compared
        int otherRemaining = other.suffix.length();
        while (one != other || remaining != otherRemaining) {
            int common = Math.min(remaining, otherRemaining);
            if (!one.suffix.regionMatches(remaining - common, other.suffix, otherRemaining - common, common)) {
                return false;
            }
            remaining -= common;
            otherRemaining -= common;
            if (remaining == 0 && otherRemaining == 0 && one.prefix == null) {
                return true; // the lengths are equal, so the other rope ends here as well
            }
            if (remaining == 0) {
                one = one.prefix;
                remaining = one.suffix.length();
            }
            if (otherRemaining == 0) {
                other = other.prefix;
                otherRemaining = other.suffix.length();
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        char[] all = new char[length];
        int end = length;
        for (Rope each = this; each != null; each = each.prefix) {
            end -= each.suffix.length();
            each.suffix.getChars(0, each.suffix.length(), all, end);
        }
        return new String(all);
    }
}
