// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

/** For tests that use producers, consumers and admin clients of RocketMQ's SDK. */
public final class SdkClients {

    private SdkClients() {}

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
