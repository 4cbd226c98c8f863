// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.classroom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class JobsTest {
    private final UncheckedIOException diskFull = new UncheckedIOException(new IOException("the disk is full"));

    @Test
    void noJobBeginsAfterAFailure() {
        List<Integer> begun = new CopyOnWriteArrayList<>();

        assertThatThrownBy(() -> Jobs.forEach(List.of(1, 2, 3), 1, item -> {
                    begun.add(item);
                    throw diskFull;
                }))
                .isSameAs(diskFull);

        assertThat(begun).containsExactly(1);
    }

    @Test
    void aFailureIsThrownWhenTheOtherJobsHaveEnded() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        AtomicBoolean hasEnded = new AtomicBoolean();
        Runnable failing = () -> {
            begun.join();
            throw diskFull;
        };
        Runnable endless = () -> {
            begun.complete(null);
            assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
            hasEnded.set(true);
        };

        assertThatThrownBy(() -> Jobs.forEach(List.of(failing, endless), 2, Runnable::run))
                .isSameAs(diskFull);

        assertThat(hasEnded).isTrue();
    }
}
