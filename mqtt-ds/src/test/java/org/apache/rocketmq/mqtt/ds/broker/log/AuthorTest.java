// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;

final class AuthorTest {

    private static final SocketAddress KNOWN = InetSocketAddress.createUnresolved("known", 10_911);
    private static final SocketAddress SLAVE = InetSocketAddress.createUnresolved("slave", 10_911);
    private static final long MARK_MILLIS = 10_000;
    private static final long AFTER_MARK_MILLIS = 12_000;

    private final Author unseen = new Author.Unseen(MARK_MILLIS, KNOWN, AFTER_MARK_MILLIS);

    @Test
    void anUnseenMasterHasStoredTheMessagesOfOtherHostsSinceTheMark() {
        assertThat(unseen.hasStored(message(SLAVE, MARK_MILLIS))).isTrue();
        assertThat(unseen.hasStored(message(SLAVE, MARK_MILLIS - 1))).isFalse();
        assertThat(unseen.hasStored(message(KNOWN, AFTER_MARK_MILLIS))).isFalse();
    }

    @Test
    void onlyItsTimeShowsWhoHasReleasedADelayedMessage() {
        assertThat(unseen.hasStored(delayed(KNOWN, AFTER_MARK_MILLIS))).isTrue();
        assertThat(unseen.hasStored(delayed(SLAVE, AFTER_MARK_MILLIS - 1))).isFalse();
    }

    private static MessageExt delayed(SocketAddress storeHost, long storedMillis) {
        MessageExt message = message(storeHost, storedMillis);
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_REAL_TOPIC, "t");
        return message;
    }

    private static MessageExt message(SocketAddress storeHost, long storedMillis) {
        MessageExt message = new MessageExt();
        message.setStoreHost(storeHost);
        message.setStoreTimestamp(storedMillis);
        return message;
    }
}
