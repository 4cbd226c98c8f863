// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.campaign;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FutureResultsTest {
    @Test
    void aRuntimeExceptionOfTheTaskKeepsItsTypeAndMessage() {
        UncheckedIOException failure = new UncheckedIOException(new IOException("java could not start"));

        assertThatThrownBy(() -> FutureResults.await(CompletableFuture.failedFuture(failure)))
                .isSameAs(failure);
    }

    @Test
    void anErrorOfAnotherThreadIsAFaultOfTheGrader() {
        StackOverflowError failure = new StackOverflowError();

        assertThatThrownBy(() -> FutureResults.await(CompletableFuture.failedFuture(failure)))
                .isInstanceOf(IllegalStateException.class)
                .hasCause(failure);
    }
}
