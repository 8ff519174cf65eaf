// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.WholeGateway;
import org.apache.rocketmq.mqtt.cs.net.ClientLoops;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * An extension that knows when its gateway is idle, so that tests can assert without a time limit that a client gets
 * nothing more. It passes all calls on to the real metadata and store. The gateway needs one event loop.
 */
final class ObservedGateway implements BeanPostProcessor, WholeGateway {

    /** Spring creates the object, in the thread that starts the gateway. */
    static final ThreadLocal<ObservedGateway> STARTED = new ThreadLocal<>();

    private static final Set<String> PORTS =
            Set.of("sessionStore", "willStore", "retainedStore", "routeTable", "messageStore");
    private static final int LOOP_ROUNDS = 10;
    private static final int PATIENCE_SECONDS = 30;

    private final BeanFactory beans;
    private final Queue<CompletableFuture<?>> calls = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<Message> stored = new LinkedBlockingQueue<>();
    private final Set<ClientId> clients = ConcurrentHashMap.newKeySet();
    private final Set<TopicName> retained = ConcurrentHashMap.newKeySet();

    ObservedGateway(BeanFactory beans) {
        this.beans = beans;
        STARTED.set(this);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return PORTS.contains(name) ? observe(bean) : bean;
    }

    private Object observe(Object port) {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(),
                ClassUtils.getAllInterfaces(port),
                (proxy, method, arguments) -> call(port, method, arguments));
    }

    private @Nullable Object call(Object bean, Method method, Object[] arguments) {
        if (method.getName().equals("claim") && arguments[0] instanceof SessionStore.ClaimRequest request) {
            clients.add(request.client());
        } else if (method.getName().equals("put")) {
            retained.add(((Message) arguments[0]).topic());
        } else if (method.getName().equals("append")) {
            stored.add((Message) arguments[0]);
        } else if (method.getName().equals("appendOnce")) { // the store asks only if it lacks the message
            BooleanSupplier permit = (BooleanSupplier) arguments[3];
            arguments[3] = (BooleanSupplier) () -> permit.getAsBoolean() && stored.add((Message) arguments[0]);
        }
        Object result = ReflectionUtils.invokeMethod(method, bean, arguments);
        if (result instanceof SessionStore.Pack || result instanceof RouteTable) {
            return observe(result);
        }
        if (!(result instanceof CompletionStage<?> stage)) {
            return result;
        }
        CompletableFuture<Object> answer = new CompletableFuture<>();
        // The call counts as running until the callbacks of its caller have returned.
        calls.add(stage.handle(
                        (value, fault) -> fault == null ? answer.complete(value) : answer.completeExceptionally(fault))
                .toCompletableFuture());
        return answer.minimalCompletionStage();
    }

    @Override
    public SocketChannel connect() throws IOException {
        MqttServer server = server();
        String before = server.guardStatus();
        SocketChannel socket = SocketChannel.open(server.address());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (server.guardStatus().equals(before)) {
            if (System.nanoTime() - deadline > 0) {
                socket.close();
                throw new IOException("the gateway has not accepted the connection: " + before);
            }
            runLoop();
        }
        return socket;
    }

    @Override
    public void awaitIdle() {
        for (runLoop(); !calls.isEmpty(); runLoop()) {
            while (!calls.isEmpty()) {
                calls.remove().join();
            }
        }
    }

    private void runLoop() {
        WholeGateway.runLoop(beans.getBean(ClientLoops.class).group(), LOOP_ROUNDS)
                .join();
    }

    MqttServer server() {
        return beans.getBean(MqttServer.class);
    }

    boolean hasDepartures() {
        return beans.getBean("prometheus", PrometheusMeters.class).sum("mqtt_connections_leaving") > 0;
    }

    private Ports ports() {
        return beans.getBean(Ports.class);
    }

    @Override
    public void store(Message message) {
        ports().store().append(message).toCompletableFuture().join();
    }

    @Override
    public List<Message> takeStored() {
        List<Message> taken = new ArrayList<>();
        stored.drainTo(taken);
        return taken;
    }

    @Override
    public void clear() {
        awaitIdle();
        Stages.all(clients.stream().map(this::deleteSession).toList())
                .toCompletableFuture()
                .join();
        for (TopicName topic : List.copyOf(retained)) {
            ports().retained()
                    .put(
                            new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, true, null),
                            new RetainedStore.Origin.Backend(System.currentTimeMillis() + 1))
                    .toCompletableFuture()
                    .join();
        }
        awaitIdle();
        clients.clear();
        retained.clear();
        stored.clear();
    }

    private CompletionStage<Void> deleteSession(ClientId client) {
        return ports().sessions().claim(Claims.of(client, true, null)).thenCompose(claimed -> {
            CompletionStage<Void> released = ports().sessions().release(claimed.claim(), List.of());
            SessionStore.DueWill will = claimed.overtaken();
            return will == null
                    ? released
                    : released.thenCompose(done -> ports().wills().published(will));
        });
    }
}
