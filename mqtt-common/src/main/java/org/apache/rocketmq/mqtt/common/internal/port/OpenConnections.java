// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientId;

/**
 * The connections with an event {@code connected} that still lack their {@code disconnected}. They outlast their
 * gateway, so another gateway can report their end. Needs format 7. Safe for any thread; no method blocks. After a
 * failure with category RETRY, a call may be repeated.
 */
public interface OpenConnections {

    /** To be completed before the events {@code connected} are stored. The connections may have ended already. */
    CompletionStage<Void> add(List<Opened> connections);

    /** To be called after the events {@code disconnected} are stored. Ignores unknown epochs. */
    CompletionStage<Void> remove(List<Long> epochs);

    /**
     * Some ended connections that their gateways have not reported. A connection that is not removed then is handed out
     * again later.
     */
    CompletionStage<List<Ended>> takeEnded();

    /** @param epoch of its CONNECT, as in its events */
    record Opened(ClientId client, long epoch, String gateway, Connection connection) {

        /** Approximately, in bytes. */
        public int weight() {
            return 100 + client.value().length() + connection.user().length();
        }
    }

    /**
     * @param opened names the last gateway of the connection
     * @param atMillis when the metadata learned of the end
     * @param isGatewayLost whether the connection has ended with the lease of its gateway
     */
    record Ended(Opened opened, long atMillis, boolean isGatewayLost) {}
}
