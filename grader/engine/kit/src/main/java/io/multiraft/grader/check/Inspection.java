// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;

/** A question that an analyzer asks the code under test. That code may be wrong or unfinished, so it may throw. */
@FunctionalInterface
public interface Inspection<T> {
    Optional<T> run() throws InvalidProtocolBufferException;

    /** Empty also if the code throws, or gives a malformed answer. */
    static <T> Optional<T> attempt(Inspection<T> inspection) {
        try {
            return inspection.run();
        } catch (InvalidProtocolBufferException
                | RuntimeException
                | StackOverflowError
                | AssertionError
                | LinkageError e) {
            return Optional.empty();
        }
    }
}
