// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check;

import com.google.protobuf.ByteString;
import io.multiraft.grader.sim.UntrustedText;
import io.multiraft.grader.text.Text;
import io.multiraft.service.Application;
import io.multiraft.service.StateReader;
import java.util.Optional;

/**
 * Like a {@link RunAnalyzer}, for a test that calls an application without a simulation.
 *
 * @param <C> the type of a command
 */
public interface CallAnalyzer<C> {

    /**
     * A call of {@code execute} or {@code read} that has returned.
     *
     * @param number its number in the trace
     */
    record Call<C>(long number, Application<C> target, C command, StateReader state, ByteString reply) {}

    /**
     * The earlier call that has led to a finding.
     *
     * @param facts what it has done wrong; empty if the finding says enough
     */
    record Cause(long call, Optional<Text> facts) {
        public Optional<Mistake> mistake() {
            return facts.map(text -> new Mistake(call, text.withStrings(UntrustedText::printable)));
        }
    }

    void onCall(Call<C> call);

    default void onStateReplaced(Application<C> target, StateReader state) {}

    /** Empty if no earlier call is known to be at fault. */
    Optional<Cause> explain(Finding finding);
}
