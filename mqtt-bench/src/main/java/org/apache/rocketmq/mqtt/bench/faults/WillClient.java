// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.apache.rocketmq.mqtt.bench.mqtt.Publish;
import org.apache.rocketmq.mqtt.common.rules.WillRules.End;

/**
 * Connects again and again, each time with a new client id and a new will to any gateway, and ends the connection with or
 * without DISCONNECT. It acts on the thread of the run, and an event loop tells it.
 *
 * @param flow the flow of its wills
 */
record WillClient(Scene scene, LoadClients clients, WillChecker wills, int flow) {
    private static final int PAUSE_MILLIS = 300;
    private static final int WAIT_MILLIS = 3_000;

    /** A connection may still end because of a fault that is over. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(5);

    void connect() {
        int gateway = scene.between(1, scene.gateways.size());
        Publish message = clients.next(flow, System.nanoTime());
        String clientId =
                clients.clientId("will-" + flow + "-" + message.stamp().sequence());
        Connect connect = scene.inAnyVersion(new Connect(clientId, "", "", Scene.KEEP_ALIVE_SECONDS, true, message));
        Life life = new Life(connect, wills.attempt(message.stamp(), gateway));
        Connection.open(scene.gateways, flow, gateway - 1, connect, life);
    }

    /** One connection. */
    private final class Life implements Connection.Listener {
        private final Connect connect;
        private final WillChecker.Will will;
        private final int millis = scene.between(1_000, 8_000);
        private final boolean withDisconnect = scene.between(0, 1) == 0;
        private volatile long accepted;
        private volatile long disconnected;

        Life(Connect connect, WillChecker.Will will) {
            this.connect = connect;
            this.will = will;
        }

        @Override
        public void accepted(Connection connection, boolean sessionPresent) {
            accepted = System.nanoTime();
            String clientId = connect.clientId();
            scene.log.event("connected", "client", clientId, "gateway", will.gateway, "mqtt", connect.version());
            scene.later(millis, () -> {
                if (withDisconnect) {
                    disconnected = System.nanoTime();
                    connection.disconnect(WAIT_MILLIS);
                } else {
                    connection.drop();
                }
            });
        }

        @Override
        public void violated(String how) {
            scene.violations.add(connect.clientId() + ": " + how);
        }

        @Override
        public void ended(boolean byServer, String reason) {
            long now = System.nanoTime();
            End end = end(byServer, now);
            wills.ended(will, end, accepted, now);
            String clientId = connect.clientId();
            scene.log.event("ended", "client", clientId, "how", end.name(), "by_server", byServer, "reason", reason);
            scene.later(PAUSE_MILLIS, WillClient.this::connect);
        }

        /** The server has read the DISCONNECT if it closed the connection and there was no fault that could have. */
        private End end(boolean byServer, long now) {
            boolean sure = byServer && !scene.hadUnplannedFault(disconnected - CALM_NANOS, now);
            return End.of(accepted != 0, disconnected != 0, sure);
        }
    }
}
