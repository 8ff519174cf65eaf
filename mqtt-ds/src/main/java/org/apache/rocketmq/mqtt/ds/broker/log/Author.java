// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.net.SocketAddress;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.sysflag.MessageSysFlag;
import org.jspecify.annotations.Nullable;

/** A master that has followed the known one. Tells the messages that it has stored itself from those that it has copied. */
public sealed interface Author {

    /** None of its messages is older. */
    long sinceMillis();

    boolean hasStored(MessageExt message);

    /**
     * A master that has answered this gateway.
     *
     * @param sinceMillis its boot time, by its own clock
     * @param storeHost null for any
     * @param afterMarkMillis replaces the store host for messages that a broker has stored a second time
     */
    record Seen(long sinceMillis, @Nullable SocketAddress storeHost, long afterMarkMillis) implements Author {
        @Override
        public boolean hasStored(MessageExt message) {
            return message.getStoreTimestamp() >= sinceMillis
                    && (storeHost == null
                            || storeHost.equals(message.getStoreHost())
                            || (wasHeldBack(message) && message.getStoreTimestamp() >= afterMarkMillis));
        }
    }

    /**
     * Any slave that became the master and failed again before this gateway met it.
     *
     * @param sinceMillis the time of the mark, by the clock of the present master
     * @param knownStoreHost of the known master, which may have stored further messages after that time
     * @param afterMarkMillis as for {@link Seen}
     */
    record Unseen(long sinceMillis, SocketAddress knownStoreHost, long afterMarkMillis) implements Author {
        /**
         * The store host says nothing about a message that was held back. The slave may release a message that the known master
         * has received, and readers would skip it. Or the known master has released a message of the slave just before the
         * mark, and readers would repeat it. See {@code AuthorTest#onlyItsTimeShowsWhoHasReleasedADelayedMessage}.
         */
        @Override
        public boolean hasStored(MessageExt message) {
            return wasHeldBack(message)
                    ? message.getStoreTimestamp() >= afterMarkMillis
                    : message.getStoreTimestamp() >= sinceMillis && !knownStoreHost.equals(message.getStoreHost());
        }
    }

    /** A delayed or transactional message keeps the store host of the master that has received it. */
    private static boolean wasHeldBack(MessageExt message) {
        return message.getProperty(MessageConst.PROPERTY_REAL_TOPIC) != null
                || message.getProperty(MessageConst.PROPERTY_TIMER_DEQUEUE_MS) != null
                || MessageSysFlag.getTransactionValue(message.getSysFlag()) == MessageSysFlag.TRANSACTION_COMMIT_TYPE;
    }
}
