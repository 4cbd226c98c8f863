// SPDX-License-Identifier: Apache-2.0
package io.multiraft.host.transport;

/** Who has sent a request, according to the header of its stream. This guards against mistakes, not against forgery. */
public enum Caller {
    /** A program that has not identified itself as a server. All unary calls are of this kind. */
    CLIENT,
    /** A server of another group. */
    OTHER_GROUP,
    /** A server of the receiver's own group. */
    MEMBER
}
