// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.jspecify.annotations.Nullable;

/** Connects to other MQTT servers. Safe for any thread; no method blocks. */
public interface RemoteClient {
    /**
     * Makes one attempt to connect, with the persistent session of the bridge's client id. The connection never
     * reconnects, and repeats nothing.
     */
    Connection connect(URI url, Bridge bridge, Purpose purpose, Listener listener);

    enum Purpose {
        MESSAGES,
        /** The listener gets retained messages, and no new ones. The session ends with the connection. */
        RETAINED
    }

    /** The filters for which subscribing brings retained messages, if the bridge carries them. */
    enum Retained {
        ALL,
        OF_NEW_FILTERS,
        NONE
    }

    /** Whether a server returns the messages that the bridge has sent. */
    enum Echoes {
        NONE,
        MAYBE,
        ALWAYS
    }

    /**
     * What the server of a connection offers.
     *
     * @param isMqtt5 otherwise each subscription brings all its retained messages
     * @param limits a text for each thing that the server lacks or has shortened
     */
    record Terms(boolean isMqtt5, boolean retains, Echoes echoes, List<String> limits) {
        public static final Terms FULL = new Terms(true, true, Echoes.NONE, List.of());

        public Terms {
            limits = List.copyOf(limits);
        }
    }

    /** Gets the events of one connection in their order, on any thread. */
    interface Listener {
        void connected(boolean hasSession);

        /**
         * @param fault null unless the packet or its topic is not valid; the message then is a similar one
         * @param done acknowledges the message, as soon as all earlier ones are done too. The connection reads only a
         *     limited amount that is not done, so a message of QoS 0 needs the call as well
         */
        void received(Message message, @Nullable String fault, Runnable done);

        /** A message was acknowledged without being read, because it is too large. */
        default void dropped(String failure) {}

        /**
         * The last event, also if the attempt fails or the connection is closed.
         *
         * @param blamesMessage whether the server has probably refused a message in this way
         */
        void ended(String reason, boolean blamesMessage);
    }

    /** After the end, the stages of unanswered requests never complete. */
    interface Connection {
        /** Known when the listener is told that it is connected. */
        default Terms terms() {
            return Terms.FULL;
        }

        /**
         * Subscribes to the inbound filters with No Local, and then leaves the former ones.
         *
         * @return a text for each filter that the server has refused, or granted with a lower QoS
         */
        CompletionStage<List<String>> subscribe(Retained retained);

        /**
         * Sends a message after the earlier ones. One of QoS 0 counts as accepted when it is written, or if it is
         * retained, when the server has answered a later packet.
         *
         * @return why the server refuses the message; empty if it has accepted it. Fails with RETRY if the server may
         *     accept it later, and with UNWANTED if it has expired before it could leave
         */
        CompletionStage<Optional<String>> publish(Message message);

        /** The stages of the messages that have not begun to leave fail. */
        default void withdrawUnsent() {}

        /** Also grows while a message arrives. */
        default long receivedBytes() {
            return 0;
        }

        /** Sends the acknowledgements that are due, and DISCONNECT. */
        void close(boolean endsSession);
    }
}
