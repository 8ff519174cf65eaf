// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;

/**
 * Why a broker did not store a message.
 *
 * @param isAnswer whether the broker said so itself: then it can still be read
 * @param detail for operators; empty if the cause says all
 */
public record Failure(Cause cause, boolean isAnswer, String detail) {

    public static final Failure NO_CONNECTION = new Failure(Cause.AWAY, false, "");
    static final Failure TIMEOUT = new Failure(Cause.SLOW, false, "");
    public static final Failure NO_SLAVE = new Failure(Cause.TOO_FEW_REPLICAS, true, "");

    /** A broker refuses messages from a use of 90 % until it is below 85 %. Its refusal has these figures. */
    private static final Pattern FULL_DISK = Pattern.compile("(CL|CQ|INDEX): +(0[.,](8[5-9]|9)|1[.,]0)");

    private static final int LONGEST_DETAIL = 240;

    /** Whether the broker rejects messages although it is not overloaded. */
    boolean isRefusal() {
        return isAnswer && cause != Cause.SLOW;
    }

    /** A request got no answer. */
    public static Failure of(Throwable fault) {
        return AsyncRemotingClient.isDisconnected(fault) ? NO_CONNECTION : TIMEOUT;
    }

    /** Access control forbids a request without which the gateway stores nothing there. */
    public static Failure denied(String answer) {
        return new Failure(Cause.REFUSES, true, detailOf(answer) + "; " + AccessRights.ADVICE);
    }

    public static Failure refusal(String text) {
        return FULL_DISK.matcher(text).find()
                ? new Failure(Cause.DISK_FULL, true, "")
                : new Failure(Cause.REFUSES, true, detailOf(text));
    }

    static String detailOf(String text) {
        String shown = text.substring(0, Math.min(text.length(), LONGEST_DETAIL));
        return PlainText.of(shown, ' ').replaceAll(" +", " ");
    }
}
