// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Peers;

/**
 * One kind of request between gateways, with the formats of its request and its answer. Safe for any thread.
 *
 * @param <Q> the request
 * @param <A> the answer
 */
public record PeerService<Q, A>(Peers.Service service, Codec<Q> request, Codec<A> answer) {

    /** See {@link Peers#ask}. Also fails if the answer is invalid. */
    public CompletionStage<A> ask(Peers peers, String node, Q question) {
        return peers.ask(node, service, Payload.of(request.encode(question)))
                .thenApply(bytes -> answer.decode(bytes.bytes()));
    }

    /**
     * See {@link Peers#serve}. An invalid request fails and does not reach the handler.
     *
     * @param handler gets the name of the asking gateway, and its request
     */
    public void serve(Peers peers, BiFunction<String, Q, CompletionStage<A>> handler) {
        peers.serve(
                service,
                (node, bytes) -> handler.apply(node, request.decode(bytes.bytes()))
                        .thenApply(result -> Payload.of(answer.encode(result))));
    }
}
