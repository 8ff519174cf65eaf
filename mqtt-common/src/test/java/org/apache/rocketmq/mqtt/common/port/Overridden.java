// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes a port that answers one method differently, and passes all other calls on. */
public final class Overridden {

    private Overridden() {}

    /** @param answer gets the arguments, in place of all abstract methods with that name */
    public static <T> T of(Class<T> port, T usual, String name, Function<Object[], @Nullable Object> answer) {
        if (Stream.of(port.getMethods()).noneMatch(method -> method.getName().equals(name))) {
            throw new IllegalArgumentException(name + " (expected: a method of " + port.getName() + ")");
        }
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (self, method, values) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(self, method, values);
                    }
                    try {
                        return method.getName().equals(name) ? answer.apply(values) : method.invoke(usual, values);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }));
    }
}
