// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/** The steps of the upgrade for the links between gateways, from fronts and to RocketMQ. */
record LinkSteps(Settings settings) {

    List<String> steps() {
        List<String> steps = new ArrayList<>();
        if (settings.peers().filter(peers -> peers.tls() == null).isPresent()) {
            steps.add("gateways now use TLS between each other, with a key derived from clusterSecret. A proxy between"
                    + " them must pass TLS on unchanged");
        }
        settings.fronts().ifPresent(fronts -> {
            steps.add("each front must have 2.2.0 or later: bin/front.sh --version tells it");
            if (fronts.security().tls() == null) {
                steps.add("fronts now use TLS, with a key derived from frontSecret. After the upgrade, a front of 2.2.0"
                        + " links only while mqttctl fronts lists one: start a stopped front with the new release");
            }
        });
        ClusterAccess.Tls toRocketMq = settings.store().access().tls();
        if (toRocketMq.isOn() && toRocketMq.trust().isEmpty()) {
            steps.add(
                    "without rocketmqTlsTrust, the certificates of RocketMQ must now name their hosts. If they do not,"
                            + " set that key to the file of their authority");
        }
        return steps;
    }
}
