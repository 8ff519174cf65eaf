// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Payload;

/**
 * The connections of this node to all other nodes, its peers. Safe for any thread; no method blocks. A node receives
 * the requests of another node in order.
 */
public interface Peers {

    /**
     * Sends a request to a node.
     *
     * @return fails with category RETRY if there is no answer within a second or two, or too many requests wait. The
     *     node may have received the request nevertheless. Requests for takeovers and groups wait until the
     *     connection breaks or the node's lease ends
     */
    CompletionStage<Payload> ask(String node, Service service, Payload request);

    /** Registers the handler for a service, before the first connection is made. Each service has one handler. */
    void serve(Service service, Handler handler);

    /** Registers a callback for each new connection to a node. The node may have missed earlier requests. */
    void onLink(Consumer<String> linked);

    /** Whether the node has answered in the last seconds. If not, it may still have its lease and its work. */
    boolean isLinked(String node);

    /** Whether the host of a node has refused the last connection, so that its process has ended. */
    boolean hasStopped(String node);

    /** The nodes that have lost their lease and are still connected. Only a takeover reaches them. */
    List<String> withoutLease();

    /** The kinds of requests. The number is part of the protocol between nodes. */
    enum Service {
        // The number 1 must not be used again.

        /** Closes the connection of a client that has connected to another node. */
        TAKEOVER(2),
        /** Connects the members of shared groups with the node that reads the group's messages. */
        GROUPS(3),
        /** Announces new messages in light queues, some with their content. */
        MESSAGES(4),
        /** Questions and requests of operators, which any node answers for the whole cluster. */
        OPERATIONS(5),
        /** Like {@link #GROUPS}, for named queues. */
        QUEUES(6),
        /** Asks the node that reads a named queue to show or change it. */
        QUEUE_REQUESTS(7),
        /** Asks from which address a client is connected. */
        CLIENT_ADDRESS(10),
        /** Asks for the node's figures, which one node adds up. */
        FIGURES(11),
        /** Asks the node that adds the figures up for the result. */
        CLUSTER_FIGURES(21),
        /** Asks whether another user may take over a clean session, whose subscriptions only this node knows. */
        SUCCESSION(22),
        /** Asks whether the caller's lease has ended. */
        LEASE(23),
        /** Asks whether a closed connection still sends messages of QoS 2. */
        LAST_SENDS(24),
        /** Asks whether a client has connected while a front held its earlier CONNECT. */
        LATER_CONNECTION(25),
        /** Tells a takeover that the session has ended, before its answer. */
        SESSION_END(26),
        /** Waits for the AMQP messages that count on bindings. */
        ROUTED_SENDS(27),
        /** Waits until the earlier retained messages of a topic are stored. */
        EARLIER_RETAINED(28),
        /** Asks whether the node reaches a broker that the caller does not reach. */
        BROKER_REACH(29),
        /** Asks whether the node still stores messages again that a broker has lost. */
        RESTORING(30);

        private final int number;

        Service(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    /** Answers the requests of other nodes. Called by network threads, so it must not block. */
    @FunctionalInterface
    interface Handler {
        /** @param node name of the sender, which has authenticated with the cluster secret */
        CompletionStage<Payload> answer(String node, Payload request);
    }
}
