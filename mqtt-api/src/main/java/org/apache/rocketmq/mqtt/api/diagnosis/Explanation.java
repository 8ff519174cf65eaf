// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import com.google.gson.annotations.SerializedName;
import java.time.Instant;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/**
 * Why a client received a message, or did not.
 *
 * @param text the verdict in a sentence
 * @param filter subscription that matches the message
 * @param ahead messages of the same subscription and broker that the client gets before this one
 * @param sentAt since when the message is in flight
 */
public record Explanation(
        String client,
        Verdict verdict,
        String text,
        @Nullable String filter,
        @Nullable Long ahead,
        @Nullable Instant sentAt) {

    /** The further down, the better for the client. */
    public enum Verdict {
        @SerializedName("not_stored")
        NOT_STORED,
        @SerializedName("no_subscription")
        NO_SUBSCRIPTION,
        @SerializedName("subscribed_later")
        SUBSCRIBED_LATER,
        @SerializedName("was_away")
        WAS_AWAY,
        /** The client refused or does not accept the message, or an operator did not want the client to get it. */
        @SerializedName("skipped")
        SKIPPED,
        @SerializedName("expired")
        EXPIRED,
        @SerializedName("unknown")
        UNKNOWN,
        @SerializedName("dead_letter")
        DEAD_LETTER,
        @SerializedName("waiting")
        WAITING,
        @SerializedName("retrying")
        RETRYING,
        @SerializedName("in_flight")
        IN_FLIGHT,
        /** Sent, and acknowledged if its QoS requires that. */
        @SerializedName("delivered")
        DELIVERED
    }

    public static Explanation of(ClientId client, Verdict verdict, String text) {
        return new Explanation(client.value(), verdict, text, null, null, null);
    }

    Explanation with(Verdict other, String otherText) {
        return new Explanation(client, other, otherText, filter, null, null);
    }

    /** Whether the client may still get the message. */
    boolean isPending() {
        return verdict == Verdict.WAITING || verdict == Verdict.RETRYING || verdict == Verdict.IN_FLIGHT;
    }

    /** The better one of two subscriptions, since each gets the message. */
    static Explanation better(Explanation one, Explanation other) {
        return one.verdict.compareTo(other.verdict) >= 0 ? one : other;
    }
}
