// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.jspecify.annotations.Nullable;

/**
 * For tests that use producers, consumers and admin clients of RocketMQ's SDK. The SDK gives up a request after three
 * to five seconds, so a test with its defaults would assert a duration. The clients from here wait for a minute.
 */
public final class SdkClients {

    private static final int PATIENCE_MILLIS = 60_000;
    private static final int REPEAT_MILLIS = 1_000;

    private SdkClients() {}

    public static void start(DefaultMQProducer producer, String nameServer) throws MQClientException {
        producer.setNamesrvAddr(nameServer);
        producer.setMqClientApiTimeout(PATIENCE_MILLIS);
        producer.setSendMsgTimeout(PATIENCE_MILLIS);
        producer.start();
    }

    /** The topic may be new, and first requests can time out. By default, a consumer then waits for half a minute. */
    public static void start(DefaultMQPushConsumer consumer, String nameServer) throws MQClientException {
        consumer.setNamesrvAddr(nameServer);
        consumer.setPollNameServerInterval(REPEAT_MILLIS);
        consumer.setHeartbeatBrokerInterval(REPEAT_MILLIS);
        consumer.start();
    }

    /** Returns an admin client that is not started. */
    public static DefaultMQAdminExt admin() {
        return admin(null);
    }

    /** @param signer of the requests; null without access control */
    public static DefaultMQAdminExt admin(@Nullable RPCHook signer) {
        return new DefaultMQAdminExt(signer, PATIENCE_MILLIS);
    }

    public static void start(DefaultMQAdminExt admin, String nameServer) throws MQClientException {
        admin.setNamesrvAddr(nameServer);
        admin.setMqClientApiTimeout(PATIENCE_MILLIS);
        admin.start();
    }

    /**
     * Runs the shutdown of a client on another thread, because it waits up to three seconds. No later client may have
     * the same instance name; the SDK's default name is unique.
     */
    public static void inBackground(Runnable shutdown) {
        Thread thread = new Thread(shutdown, "sdk-client-shutdown");
        thread.setDaemon(true);
        thread.start();
    }
}
