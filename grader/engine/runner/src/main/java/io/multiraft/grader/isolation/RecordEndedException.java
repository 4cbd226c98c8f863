// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.isolation;

import io.multiraft.grader.text.Text;

/**
 * A recording has no more messages. During a test, this means that the process with the submission has ended or has run
 * something else. For a {@link RepeatedIncarnation}, it is the normal end.
 */
public final class RecordEndedException extends InvalidRecordException {
    RecordEndedException() {
        super(Text.of("run.record-ends-early"));
    }
}
