// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.check.kv;

import io.multiraft.grader.text.Trait;

/** What the analysis of a failed service needs to know about a message. */
public enum ServiceTrait implements Trait {
    /** The finding objects to the service's state. */
    ABOUT_STATE,
    /** The finding objects to a reply of the store. */
    ABOUT_STORE_REPLY,
    /** A client has not acted in time. */
    LATE_CLIENT,
    /** The phrase stands for a command that is known only as bytes. */
    UNDECODED
}
