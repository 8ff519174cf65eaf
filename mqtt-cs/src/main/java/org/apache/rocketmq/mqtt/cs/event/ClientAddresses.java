// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.event;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells gateways from which address a client is connected to another gateway. Safe for any thread. */
public final class ClientAddresses {

    private static final Logger LOG = LoggerFactory.getLogger(ClientAddresses.class);

    private final Peers peers;

    /** @param here returns the address of a client of this gateway; empty if it is not connected */
    public ClientAddresses(Peers peers, Function<ClientId, String> here) {
        this.peers = peers;
        peers.serve(
                Service.CLIENT_ADDRESS,
                (node, request) ->
                        CompletableFuture.completedStage(Payload.ofUtf8(here.apply(new ClientId(request.utf8())))));
    }

    /** Returns an empty text if the gateway does not know the client or does not answer. Never fails. */
    public CompletionStage<String> find(ClientId client, String gateway) {
        return Stages.invoke(() -> peers.ask(gateway, Service.CLIENT_ADDRESS, Payload.ofUtf8(client.value())))
                .handle((address, fault) -> {
                    if (fault != null) {
                        LOG.debug("client={} node={} does not tell the client's address", client, gateway, fault);
                    }
                    return fault == null ? address.utf8() : "";
                });
    }
}
