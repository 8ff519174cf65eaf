// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import org.apache.rocketmq.mqtt.bench.load.LoadClients;
import org.apache.rocketmq.mqtt.bench.mqtt.Connect;
import org.apache.rocketmq.mqtt.bench.mqtt.Connection;
import org.jspecify.annotations.Nullable;

/**
 * One client id that connects to one gateway after another and never ends a connection itself: each gateway has to learn that
 * the session has moved. All its connections send PINGREQs. It acts on the thread of the run, and event loops tell it.
 */
final class TakeoverClient {
    /** A part of their client ids. */
    static final String NAME = "takeover-";

    private static final int PING_MILLIS = 500;
    private static final int RETRY_MILLIS = 300;

    private final Scene scene;
    private final TakeoverChecker takeovers;
    private final Connect connect;
    private int gateway;

    TakeoverClient(Scene scene, LoadClients clients, TakeoverChecker takeovers, int number) {
        this.scene = scene;
        this.takeovers = takeovers;
        this.connect = scene.gateways.connect(clients.clientId(NAME + number), 0, number % 2 == 0);
        this.gateway = number;
    }

    /** The next move begins only when this one is accepted or has failed. */
    void move() {
        gateway = (gateway + 1) % scene.gateways.size();
        Connect chosen = scene.inAnyVersion(connect);
        Connection.open(
                scene.gateways, gateway, gateway, chosen, new Stay("gateway-" + (gateway + 1), chosen.isMqtt5()));
    }

    private final class Stay implements Connection.Listener {
        private final String at;
        private final boolean mqtt5;
        private volatile TakeoverChecker.@Nullable Connection checked;
        private volatile boolean over;

        Stay(String at, boolean mqtt5) {
            this.at = at;
            this.mqtt5 = mqtt5;
        }

        @Override
        public void accepted(Connection connection, boolean sessionPresent) {
            checked = takeovers.accepted(connect.clientId(), at, System.nanoTime());
            scene.log.event("connected", "client", connect.clientId(), "gateway", at, "mqtt", mqtt5 ? "5.0" : "3.1.1");
            scene.later(PING_MILLIS, () -> ping(connection));
            // the random number is taken on the thread of the run
            scene.later(0, () -> scene.later(scene.between(4_000, 7_000), TakeoverClient.this::move));
        }

        private void ping(Connection connection) {
            if (!over) {
                connection.ping();
                scene.later(PING_MILLIS, () -> ping(connection));
            }
        }

        @Override
        public void answered(long asked) {
            TakeoverChecker.Connection known = checked;
            if (known != null) {
                takeovers.answered(known, asked);
            }
        }

        @Override
        public void violated(String how) {
            scene.violations.add(connect.clientId() + " at " + at + ": " + how);
        }

        @Override
        public void ended(boolean byServer, String reason) {
            over = true;
            TakeoverChecker.Connection known = checked;
            if (known == null) {
                scene.later(RETRY_MILLIS, TakeoverClient.this::move);
            } else {
                scene.log.event("closed", "client", connect.clientId(), "gateway", at, "reason", reason);
                takeovers.ended(known, System.nanoTime());
                if (mqtt5 && !reason.equals(Connection.TAKEN_OVER)) {
                    takeovers.endedWithoutReason(known);
                }
            }
        }
    }
}
