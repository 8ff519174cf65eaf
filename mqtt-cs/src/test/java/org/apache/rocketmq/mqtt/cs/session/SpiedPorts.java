// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.cs.Ports;

/** Records the calls to the stores of a gateway, and lets a test answer them. Methods go by their names. One thread only. */
final class SpiedPorts {

    final Ports ports;

    private final Map<String, List<Object[]>> calls = new HashMap<>();
    private final Map<String, Function<Object[], Object>> answers = new HashMap<>();

    SpiedPorts(Ports usual) {
        RetainedStore retained = spy(RetainedStore.class, usual.retained());
        this.ports = new Ports(
                spy(MessageStore.class, usual.store()),
                spy(LightQueues.class, usual.queues()),
                usual.routes(),
                spy(SessionStore.class, usual.sessions()),
                spy(WillStore.class, usual.wills()),
                retained,
                new RetainedOrder(retained, Host.system()),
                usual.retries(),
                usual.authenticator(),
                usual.authorizer(),
                usual.memory(),
                usual.meters(),
                usual.peers(),
                usual.nodes(),
                usual.pauses(),
                usual.events(),
                usual.tracer());
    }

    /** Answers the later calls of a method in place of the store. The function gets their arguments. */
    void answer(String method, Function<Object[], Object> answer) {
        answers.put(method, answer);
    }

    /** The arguments of a type in all calls of a method so far. */
    <T> List<T> arguments(String method, Class<T> type) {
        return calls.getOrDefault(method, List.of()).stream()
                .flatMap(Arrays::stream)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private <T> T spy(Class<T> port, Object store) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(), new Class<?>[] {port}, (proxy, method, values) -> {
                    Object[] arguments = values == null ? new Object[0] : values;
                    calls.computeIfAbsent(method.getName(), name -> new ArrayList<>())
                            .add(arguments);
                    Function<Object[], Object> answer = answers.get(method.getName());
                    return answer == null ? method.invoke(store, arguments) : answer.apply(arguments);
                }));
    }
}
