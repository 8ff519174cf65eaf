// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.lang.reflect.Proxy;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Stands in for the ports that an extension of release d44a9946 does not give to its API. Their routes answer 503. */
final class MissingPorts {

    private MissingPorts() {}

    static <T> T of(Class<T> port) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, arguments) -> {
                    throw new GatewayException(
                            Category.RETRY,
                            "an extension has created the API without " + port.getSimpleName()
                                    + " (expected: with all ports)");
                }));
    }
}
