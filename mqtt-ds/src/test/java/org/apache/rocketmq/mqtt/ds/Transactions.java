// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.util.UUID;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.embedded.SdkClients;

/** A backend service whose transactions always succeed. */
final class Transactions implements TransactionListener {

    static void commit(String nameServer, Message message) throws MQClientException {
        TransactionMQProducer producer = new TransactionMQProducer("transactions-" + UUID.randomUUID());
        producer.setTransactionListener(new Transactions());
        SdkClients.start(producer, nameServer);
        try {
            producer.sendMessageInTransaction(message, null);
        } finally {
            SdkClients.inBackground(producer::shutdown);
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message half, Object argument) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt half) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }
}
