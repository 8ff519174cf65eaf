// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** Tells senders what became of their messages. Safe for any thread; no method blocks. */
public interface Receipts {
    String TIMETABLE = "receipts";

    /**
     * Makes sure that the sender of a message gets a receipt even if no client answers. Fails with REFUSED if too many
     * receipts are awaited.
     *
     * @param key with which the message is stored
     * @return the message with its {@link ReceiptRequest}
     */
    CompletionStage<Message> expect(Message message, String reference, String key, @Nullable Person author);

    /**
     * Completes when the receipt is safe. Writes of this node to the metadata that begin later do not overtake it, so a
     * session forgets a message only after its receipt.
     *
     * @param message has a {@link ReceiptRequest}
     */
    CompletionStage<Void> report(ClientId client, Message message, Outcome outcome);

    /**
     * @param reason why a message was not delivered; otherwise empty
     * @param reasonCode with which the client refused it; otherwise 0
     */
    record Outcome(String result, String reason, int reasonCode) {
        public static final Outcome ACKNOWLEDGED = new Outcome("acknowledged", "", 0);

        /** At QoS 0, which has no acknowledgement. */
        public static final Outcome SENT = new Outcome("sent", "", 0);

        public static final Outcome EXPIRED = new Outcome("expired", "", 0);
        public static final Outcome NO_RECEIVER = undelivered("no_receiver");
        public static final Outcome TOO_LARGE = undelivered("too_large");
        public static final Outcome DEAD_LETTER = undelivered("dead_letter");
        public static final Outcome SESSION_ENDED = undelivered("session_ended");
        public static final Outcome SUPERSEDED = undelivered("superseded");
        public static final Outcome TIMEOUT = undelivered("timeout");

        public static Outcome refused(int reasonCode) {
            return new Outcome("refused", "", reasonCode);
        }

        private static Outcome undelivered(String reason) {
            return new Outcome("undelivered", reason, 0);
        }
    }
}
