// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.Unavailable;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** Finds the messages of a {@link Store} by their ids. Refuses searches, for which a store has no index. */
public record StoreArchive(Store store) implements MessageArchive, MessageSearch {

    /** The API takes ids of two parts. */
    private static final String ID_PREFIX = "store.";

    private static final int ID_BYTES = 16;

    static String idOfKey(String key) {
        return ID_PREFIX + HexFormat.of().formatHex(Sha256.of(key), 0, ID_BYTES);
    }

    static String newId(RandomGenerator source) {
        byte[] random = new byte[ID_BYTES];
        source.nextBytes(random);
        return ID_PREFIX + HexFormat.of().formatHex(random);
    }

    @Override
    public String idOf(TopicName topic, String key) {
        return idOfKey(key);
    }

    @Override
    public CompletionStage<Optional<MessageArchive.Found>> find(String id) {
        return store.find(id);
    }

    @Override
    public CompletionStage<Optional<Message>> lastRetained(TopicName topic) {
        return Unavailable.WITHOUT_ROCKETMQ.refuse("deleted retained messages");
    }

    @Override
    public CompletionStage<MessageSearch.Page> ofTopic(TopicName topic, long beforeMillis, int most) {
        return Unavailable.WITHOUT_ROCKETMQ.refuse("searches for messages");
    }

    @Override
    public CompletionStage<MessageSearch.Page> inQueue(QueueName queue, long beforeMillis, int most) {
        return Unavailable.WITHOUT_ROCKETMQ.refuse("searches for messages");
    }
}
