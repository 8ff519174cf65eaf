// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import java.util.function.Supplier;

/**
 * Creates the content of the pages for monitoring, for each request. The suppliers may block.
 *
 * @param metrics in the text format of Prometheus
 */
public record MonitoringPages(Supplier<String> metrics, Supplier<State> state, Supplier<String> status) {

    /** Whether clients can use this process, and the reason in one line. */
    public record State(boolean isReady, String reason) {}
}
