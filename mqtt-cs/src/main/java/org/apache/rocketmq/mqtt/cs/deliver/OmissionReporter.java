// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;
import org.jspecify.annotations.Nullable;

/**
 * Reports the messages that a {@link QueueDelivery} does not deliver. Consecutive ones become one range, so that the backlog
 * of one client does not displace what is remembered of others. Event loop only; ends with the subscription.
 */
final class OmissionReporter {

    private final Host host;
    private final Omissions omissions;
    private final QueueProgress source;
    private @Nullable OmittedMessages last;
    private long reportedAtMillis;

    OmissionReporter(Host host, Omissions omissions, QueueProgress source) {
        this.host = host;
        this.omissions = omissions;
        this.source = source;
    }

    /** To be called before the cursor moves behind the message. An early message may have overtaken others. */
    void report(StoredMessage message, Omission why, boolean isEarly) {
        omissions.trace(message.message(), why);
        if (why == Omission.OWN) {
            return; // follows from the publisher and the options of the subscription
        }
        if (last != null && !isEarly && last.why() == why && continues(last, message)) {
            last.extendTo(message.commitLogOffset());
            return;
        }
        last = OmittedMessages.single(source.queue(), source.broker(), message.commitLogOffset(), why);
        reportedAtMillis = host.millis();
        omissions.report(last);
    }

    /** A range takes no message that is newer than its report, because the report may be forgotten by then. */
    private boolean continues(OmittedMessages range, StoredMessage message) {
        return message.storedAtMillis() <= reportedAtMillis && range.includes(source.broker(), source.sentUpTo() - 1);
    }
}
