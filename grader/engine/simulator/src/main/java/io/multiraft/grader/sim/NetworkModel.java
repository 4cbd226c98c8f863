// SPDX-License-Identifier: Apache-2.0
package io.multiraft.grader.sim;

/**
 * How the network delays, loses and duplicates messages at random. Requests and replies are treated alike.
 *
 * @param delayMinMicros minimum delay of every message
 * @param delayMaxMicros maximum delay of an ordinary message
 * @param lossPermille how many of 1,000 messages are lost
 * @param duplicatePermille how many of 1,000 messages are delivered twice, the second time after an additional delay
 * @param slowPermille how many of 1,000 messages are slow
 * @param slowMaxMicros maximum delay of a slow message
 */
public record NetworkModel(
        long delayMinMicros,
        long delayMaxMicros,
        int lossPermille,
        int duplicatePermille,
        int slowPermille,
        long slowMaxMicros) {

    /** Delays messages by 0.5 ms to 2 ms, and loses none. */
    public static final NetworkModel RELIABLE = new NetworkModel(500, 2_000, 0, 0, 0, 0);

    /** Loses 10 % of the messages and duplicates 2 %. Delays of up to 26 ms often change the order of messages. */
    public static final NetworkModel UNRELIABLE = new NetworkModel(100, 26_000, 100, 20, 0, 0);

    /** Delays every message by 0.5 ms, so that messages arrive in the order in which they were sent. */
    public static final NetworkModel IN_ORDER = new NetworkModel(500, 500, 0, 0, 0, 0);

    NetworkModel withFault(Effect.UnreliableNetwork fault) {
        return new NetworkModel(
                delayMinMicros,
                delayMaxMicros,
                fault.lossPermille(),
                fault.duplicatePermille(),
                fault.slowPermille(),
                fault.slowMaxMicros());
    }
}
