// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.jspecify.annotations.Nullable;

/** Stores retained messages durably (MQTT 3.1.1 section 3.3.1.3). Safe for any thread; no method blocks. */
public interface RetainedStore {

    /**
     * Sets the retained message of its topic. An empty payload removes it [MQTT-3.3.1-10]. Calls of one node for one
     * topic take effect in order.
     *
     * @param origin decides whether a delayed call may still replace the current message
     * @param precedence null if the caller does not store the message in its order
     * @return fails with category REFUSED if a later claim has replaced the origin's claim
     */
    CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence);

    /** For a caller that does not store the message in its order. Returns the revision. */
    default CompletionStage<Long> put(Message message, Origin origin) {
        return put(message, origin, null).thenApply(Put::revision);
    }

    /** Calls of {@link #put} for topics with the same number take effect in their order. */
    int sequenceOf(TopicName topic);

    /**
     * @param revision higher than that of all messages put before, in any topic. 0 for messages of backend services that
     *     are stored already, and if the topic has a later message
     * @param followsOther whether the replaced message may be stored later than this one
     * @param rival the message that stays; null unless the precedence has yielded to it, and asks for it
     */
    record Put(long revision, boolean followsOther, Precedence.@Nullable Rival rival) {
        public Put(long revision, boolean followsOther) {
            this(revision, followsOther, null);
        }
    }

    sealed interface Origin {

        /** A client published the message. The claim must be the current one of the client. */
        record Published(Claim claim) implements Origin {}

        /**
         * The message is the will of a claim that is live, or that ended with its will due to this node. It does not
         * replace a message that the same client retained under a later claim.
         *
         * @param endedAtMillis when the connection has ended, in Unix milliseconds; 0 if that is not known
         * @param wasHeld whether the will has waited for a drain or a lease since
         */
        record OfWill(Claim claim, long endedAtMillis, boolean wasHeld) implements Origin {}

        /**
         * A backend service published the message. If it is stored already, it may be read repeatedly, and never
         * replaces a later message. Removals are remembered for an hour.
         *
         * @param storedAtMillis when the broker stored the message, by its clock, or else the present time, in Unix
         *     milliseconds
         * @param isStored false if the message is stored afterwards, with its revision. It then replaces the present
         *     message, as that of a client does
         */
        record Backend(long storedAtMillis, boolean isStored) implements Origin {
            public Backend(long storedAtMillis) {
                this(storedAtMillis, true);
            }
        }
    }

    /**
     * Finds the retained messages that match a filter, page by page, in an order that the store chooses. Includes every
     * message that any node put before the call.
     *
     * @param after null for the first page, then {@link Page#next} of the previous page
     * @param maxBytes weight of the messages after which a page ends; a page has at least one message if there is any
     */
    default CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes) {
        return find(filter, after, maxBytes, 0);
    }

    /**
     * The same for a later page. For a message that was put since the first page, a store may return the one that it has replaced.
     *
     * @param asOf {@link Page#revision} of the first page; 0 for the present messages
     */
    CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf);

    /**
     * One page of results.
     *
     * @param next where the next page starts; null on the last page
     * @param revision a message of this revision or lower is on its page, or was replaced or removed. At least the
     *     revision of every message put before the call
     */
    record Page(List<Message> messages, @Nullable TopicName next, long revision) {
        public Page {
            messages = List.copyOf(messages);
        }
    }
}
