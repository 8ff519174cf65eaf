// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.CommonPool;
import org.apache.rocketmq.mqtt.launcher.process.Launch;

/**
 * {@link Gateway#main} without the warm-up, which costs seconds of processor time at each start. The tests of the
 * scripts and of the package start gateways with it.
 */
public final class ColdGatewayMain {

    private ColdGatewayMain() {}

    public static void main(String[] args) throws InterruptedException {
        CommonPool.keep();
        Launch.run(
                "gateway",
                args,
                folders -> Gateway.start(Settings.load(folders.configuration, folders.home, System.getenv())));
    }
}
