// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;

/** What an operator does with gateways behind a front. Each method returns when its work has taken effect. */
record Maintenance(Cluster cluster) {

    void stop(List<Node> gateways) throws IOException {
        for (Node gateway : gateways) {
            cluster.process(gateway).beginStop();
        }
        for (Node gateway : gateways) {
            cluster.process(gateway).awaitStopped();
        }
    }

    void start(List<Node> gateways) throws IOException {
        for (Node gateway : gateways) {
            cluster.process(gateway).begin();
        }
        for (Node gateway : gateways) {
            cluster.process(gateway).awaitReady();
        }
        cluster.awaitLinks();
    }

    void restartInTurn(List<Node> gateways) throws IOException {
        for (Node gateway : gateways) {
            stop(List.of(gateway));
            start(List.of(gateway));
        }
    }

    void drain(Node gateway) throws IOException {
        request("PUT", gateway);
        Wait.until(gateway + " has no clients", () -> cluster.metric(gateway, "mqtt_connections") == 0);
    }

    void resume(Node gateway) throws IOException {
        request("DELETE", gateway);
        cluster.awaitLinks();
    }

    private void request(String method, Node gateway) throws IOException {
        String path = "/gateways/" + gateway + "/draining";
        HttpResponse<String> answer = cluster.apis()
                .get(gateway.number() - 1)
                .send(method, path, new byte[0])
                .join();
        if (answer.statusCode() / 100 != 2) {
            throw new IOException(method + " " + path + ": " + answer.statusCode() + " " + answer.body());
        }
    }
}
