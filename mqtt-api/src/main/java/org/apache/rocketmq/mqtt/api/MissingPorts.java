// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Stands in for the ports that an extension of release d44a9946 does not give to its API. Their routes answer 503. */
final class MissingPorts {

    private MissingPorts() {}

    /** Finds no message, so that an unknown message stays a 404. Everything else fails. */
    static Timetable emptyTimetable() {
        InvocationHandler others = Proxy.getInvocationHandler(of(Timetable.class));
        return (Timetable) Proxy.newProxyInstance(
                Timetable.class.getClassLoader(),
                new Class<?>[] {Timetable.class},
                (proxy, method, arguments) -> method.getName().equals("find")
                        ? CompletableFuture.completedStage(Optional.empty())
                        : others.invoke(proxy, method, arguments));
    }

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
