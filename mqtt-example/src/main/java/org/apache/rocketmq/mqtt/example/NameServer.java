// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import org.apache.rocketmq.client.ClientConfig;

/** Where the clients of the RocketMQ SDK find their topics. */
final class NameServer {

    private NameServer() {}

    static Options withOptions(Options options) {
        return options.with("namesrv", "127.0.0.1:9876", "RocketMQ name server")
                .with("namespace", "", "RocketMQ namespace = tenant of the devices; empty: the default tenant");
    }

    @SuppressWarnings("deprecation") // setNamespaceV2 does not put the namespace into the names of topics
    static void use(ClientConfig client, Options options) {
        client.setNamesrvAddr(options.text("namesrv"));
        if (!options.text("namespace").isEmpty()) {
            client.setNamespace(options.text("namespace"));
        }
    }
}
