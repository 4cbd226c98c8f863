// SPDX-License-Identifier: Apache-2.0
package io.multiraft.storage;

import com.google.protobuf.ByteString;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;

/**
 * Immutable records in the order of their keys: an AVL tree whose changed copies share all unchanged nodes. Simulations
 * compare keys all the time, so it compares eight bytes at once.
 */
final class RecordTree extends AbstractMap<ByteString, ByteString> {
    static final RecordTree EMPTY = new RecordTree(null);

    private static final class Key {
        /** Eight bytes each; the last one is filled up with zeros. */
        final long[] words;

        final int length;

        Key(ByteString key) {
            byte[] bytes = key.toByteArray();
            length = bytes.length;
            words = new long[length / Long.BYTES + 1];
            for (int i = 0; i < length; i++) {
                words[i >> 3] |= (bytes[i] & 0xffL) << (56 - 8 * (i & 7));
            }
        }

        int compareWith(Node node) {
            long[] others = node.key.words;
            int last = Math.min(words.length, others.length) - 1;
            int i = 0;
            while (words[i] == others[i]) {
                if (i++ == last) {
                    return length - node.key.length;
                }
            }
            return Long.compareUnsigned(words[i], others[i]);
        }
    }

    /** An empty subtree is null. */
    private record Node(Key key, StoredRecord stored, Node left, Node right, int height) {
        Node withChildren(Node newLeft, Node newRight) {
            return new Node(key, stored, newLeft, newRight, 1 + Math.max(heightOf(newLeft), heightOf(newRight)));
        }
    }

    private final Node root;

    private RecordTree(Node root) {
        this.root = root;
    }

    @Override
    public ByteString get(Object wanted) {
        if (root == null || !(wanted instanceof ByteString bytes)) {
            return null;
        }
        Key key = new Key(bytes);
        Node node = root;
        while (node != null) {
            int order = key.compareWith(node);
            if (order == 0) {
                return node.stored.value();
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public boolean isEmpty() {
        return root == null;
    }

    @Override
    public Set<Entry<ByteString, ByteString>> entrySet() {
        List<Entry<ByteString, ByteString>> entries = new ArrayList<>();
        range(ByteString.EMPTY, ByteString.EMPTY)
                .forEachRemaining(each -> entries.add(Map.entry(each.key(), each.value())));
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<ByteString, ByteString>> iterator() {
                return Collections.unmodifiableList(entries).iterator();
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }

    RecordTree plus(ByteString key, ByteString value) {
        return new RecordTree(
                insert(root, new Key(key), new StoredRecord(key, Objects.requireNonNull(value, "value"))));
    }

    RecordTree minus(ByteString key) {
        return containsKey(Objects.requireNonNull(key, "key")) ? new RecordTree(delete(root, new Key(key))) : this;
    }

    /** A copy without the records of this {@link #range}. */
    RecordTree minusRange(ByteString from, ByteString to) {
        if (from.isEmpty() && to.isEmpty()) {
            return EMPTY;
        }
        Node rest = root;
        Range range = new Range(root, from, to);
        while (range.hasNext()) {
            rest = delete(rest, range.nextNode().key);
        }
        return new RecordTree(rest);
    }

    /** The records from {@code from} (inclusive) to {@code to} (exclusive; empty for the end). */
    Iterator<StoredRecord> range(ByteString from, ByteString to) {
        return new Range(root, from, to);
    }

    private static Node insert(Node node, Key key, StoredRecord stored) {
        if (node == null) {
            return new Node(key, stored, null, null, 1);
        }
        int order = key.compareWith(node);
        if (order == 0) {
            return new Node(node.key, stored, node.left, node.right, node.height);
        }
        Node child = insert(order < 0 ? node.left : node.right, key, stored);
        return balanced(node, order < 0 ? child : node.left, order < 0 ? node.right : child);
    }

    /** The subtree must contain the key. */
    private static Node delete(Node node, Key key) {
        int order = key.compareWith(node);
        if (order != 0) {
            Node child = delete(order < 0 ? node.left : node.right, key);
            return balanced(node, order < 0 ? child : node.left, order < 0 ? node.right : child);
        } else if (node.right == null) {
            return node.left;
        }
        Node successor = node.right;
        while (successor.left != null) {
            successor = successor.left;
        }
        return balanced(successor, node.left, delete(node.right, successor.key));
    }

    /** Puts the record of {@code node} between two subtrees whose heights differ by at most 2. */
    private static Node balanced(Node node, Node left, Node right) {
        int difference = heightOf(left) - heightOf(right);
        if (difference > 1) {
            Node inner = left.right;
            return heightOf(left.left) >= heightOf(inner)
                    ? left.withChildren(left.left, node.withChildren(inner, right))
                    : inner.withChildren(
                            left.withChildren(left.left, inner.left), node.withChildren(inner.right, right));
        } else if (difference < -1) {
            Node inner = right.left;
            return heightOf(right.right) >= heightOf(inner)
                    ? right.withChildren(node.withChildren(left, inner), right.right)
                    : inner.withChildren(
                            node.withChildren(left, inner.left), right.withChildren(inner.right, right.right));
        }
        return node.withChildren(left, right);
    }

    private static int heightOf(Node node) {
        return node == null ? 0 : node.height;
    }

    private static final class Range implements Iterator<StoredRecord> {
        /** The nodes that are still to be visited, each before its right subtree; the next one is on top. */
        private final Node[] stack;

        /** Null for the end of the tree. */
        private final Key end;

        private int depth;

        Range(Node root, ByteString from, ByteString to) {
            stack = new Node[heightOf(root)];
            end = to.isEmpty() ? null : new Key(to);
            Key start = new Key(from);
            Node node = root;
            while (node != null) {
                if (start.compareWith(node) <= 0) {
                    stack[depth++] = node;
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return depth > 0 && (end == null || end.compareWith(stack[depth - 1]) > 0);
        }

        @Override
        public StoredRecord next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the cursor has no more records");
            }
            return nextNode().stored;
        }

        Node nextNode() {
            Node next = stack[--depth];
            for (Node node = next.right; node != null; node = node.left) {
                stack[depth++] = node;
            }
            return next;
        }
    }
}
