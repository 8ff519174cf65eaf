// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Implements a large interface of the Raft library with the results of a few methods. */
final class Scripted {

    private Scripted() {}

    static <T> T as(Class<T> type, Map<String, Supplier<?>> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, _) -> Objects.requireNonNull(results.get(method.getName()), method.getName())
                        .get()));
    }
}
