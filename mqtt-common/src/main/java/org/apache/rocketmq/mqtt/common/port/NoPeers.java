// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** For a node that runs without a connection to other nodes. */
public final class NoPeers implements Peers {

    @Override
    public CompletionStage<Payload> ask(String node, Service service, Payload request) {
        return CompletableFuture.failedStage(
                new GatewayException(Category.RETRY, "node " + node + " cannot be reached: this node talks to none"));
    }

    @Override
    public void serve(Service service, Handler handler) {
        // no other node sends requests
    }

    @Override
    public void onLink(Consumer<String> linked) {
        // no connection is ever made
    }

    @Override
    public boolean isLinked(String node) {
        return false;
    }

    @Override
    public boolean hasStopped(String node) {
        return false;
    }

    @Override
    public List<String> withoutLease() {
        return List.of();
    }
}
