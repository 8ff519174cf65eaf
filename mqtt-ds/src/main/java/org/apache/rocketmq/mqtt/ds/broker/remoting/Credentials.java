// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

/** How a client identifies itself: unsigned if the access key is empty, and with the PEM files that are named. */
public record Credentials(
        String accessKey, String secretKey, boolean usesTls, String trust, String certificate, String key) {
    @Override
    public String toString() {
        return "[trust=" + trust + ", certificate=" + certificate + ", key=" + key + "]"; // without the secret
    }
}
