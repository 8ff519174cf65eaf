// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.config.NodeList;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.CommonPool;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.launcher.storage.DeviceFeatures;
import org.apache.rocketmq.mqtt.launcher.storage.Storage;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.apache.rocketmq.mqtt.launcher.warmup.WarmUp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A gateway, as a process ({@link #main}) or inside another program. It owns all its parts from start to close. */
public final class Gateway implements Launch.Part {

    static {
        CommonPool.keep();
    }

    private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);

    private final AnnotationConfigApplicationContext context;
    private final Settings settings;

    /** Null without {@code clusterNodes}. */
    private final @Nullable ClusterNode node;

    private Gateway(AnnotationConfigApplicationContext context, Settings settings, @Nullable ClusterNode node) {
        this.context = context;
        this.settings = settings;
        this.node = node;
    }

    /**
     * Returns when clients can connect. With {@code clusterNodes}, it waits without a time limit for the other nodes and
     * for RocketMQ.
     *
     * @throws StartException with the reason and the exit code of the process
     */
    public static Gateway start(Settings settings) {
        return start(settings, WarmUp.none());
    }

    static Gateway start(Settings settings, WarmUp warmUp) {
        allWarnings(settings).forEach(LOG::warn);
        Optional<NodeList> nodes = settings.metadata().nodes();
        if (nodes.isEmpty()) {
            return start(settings, warmUp, null);
        }
        ClusterNode node = new ClusterNode(settings, nodes.get(), Host.system());
        Launch.closeAtEnd(node::close);
        try {
            return node.start(() -> start(settings, warmUp, node));
        } catch (RuntimeException e) {
            node.close();
            throw StartException.of(e);
        } catch (Error e) {
            node.close();
            throw e;
        }
    }

    private static Gateway start(Settings settings, WarmUp warmUp, @Nullable ClusterNode node) {
        CompleteBeans beans = new CompleteBeans();
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(beans);
        context.registerBean(Settings.class, () -> settings);
        context.registerBean(WarmUp.class, () -> warmUp);
        if (node != null) {
            beans.registerSingleton("clusterNode", node); // Spring does not close it
        }
        context.register(GatewayBeans.class);
        try {
            settings.extension().ifPresent(name -> context.register(Plugin.find(name, Object.class)));
            context.refresh();
            Gateway gateway = new Gateway(context, settings, node);
            gateway.startWarnings().forEach(LOG::warn);
            GatewayState state = context.getBean(GatewayState.class);
            MqttServer server = context.getBean(MqttServer.class);
            state.servesClients(server.clients(), server.subscriptions());
            context.getBean(DeviceFeatures.class).serve(server);
            settings.fronts()
                    .ifPresent(link -> state.servesFronts(Listening.text(
                            Listening.acceptFronts(server, link, settings.listen(), gateway.watchReadiness()))));
            state.opened(server.addresses().keySet());
            state.serve(
                    gateway.urls(settings.connect().listeners()),
                    gateway.urls(settings.amqp().listeners()));
            LOG.info(gateway.consoleAccess());
            return gateway;
        } catch (RuntimeException e) {
            context.close();
            throw StartException.of(PluginLinks.explained(e));
        } catch (Error e) { // such as a missing class; a program that goes on must get ports and folders back
            beans.destroySingletons();
            throw e;
        }
    }

    private BooleanSupplier watchReadiness() {
        return context.getBean(GatewayPages.class).watchReadiness(context.getBean("scheduler", ThreadScheduler.class));
    }

    public InetSocketAddress mqttAddress() {
        return context.getBean(MqttServer.class).address();
    }

    public InetSocketAddress mqttAddress(String listener) {
        return Optional.ofNullable(context.getBean(MqttServer.class).addresses().get(listener))
                .orElseThrow();
    }

    private List<String> urls(List<Listener> listeners) {
        Map<String, InetSocketAddress> addresses =
                context.getBean(MqttServer.class).addresses();
        return listeners.stream()
                .filter(listener -> addresses.containsKey(listener.name()))
                .map(listener -> url(listener, mqttAddress(listener.name())))
                .toList();
    }

    private String url(Listener listener, InetSocketAddress at) {
        if (settings.amqp().listeners().contains(listener)) {
            return (listener.tls() == null ? "amqp://" : "amqps://") + Listening.text(at);
        }
        return Listening.mqttUrl(listener, at);
    }

    public InetSocketAddress adminAddress() {
        return context.getBean(AdminServer.class).address();
    }

    /** Disconnects the clients first, and stops the member of a node last. The monitoring pages stay open until all clients are disconnected. */
    @Override
    public void close() {
        context.getBean(GatewayState.class).drain();
        if (node == null) {
            context.close();
            return;
        }
        try (node) {
            MqttServer server = context.getBean(MqttServer.class);
            DurableState state = context.getBean(DurableState.class);
            node.whenMajorityIsGone(() -> {
                server.giveUpWrites();
                state.giveUp();
            });
            context.close();
        }
    }

    @Override
    public String summary() {
        GatewayState state = context.getBean(GatewayState.class);
        StorageHealth storage = context.getBean(Storage.class).health();
        // Scripts read this line, so the WebSocket that a trial adds has its own.
        List<String> mqtt = urls(settings.connect().listeners().stream()
                .filter(listener -> !listener.isOptional())
                .toList());
        return "mqtt " + (mqtt.isEmpty() ? state.mqttText() : String.join(" ", mqtt)) + ", admin "
                + settings.admin().scheme() + "://" + Listening.text(adminAddress()) + ", " + storage.kind() + " "
                + storage.name()
                + (state.amqpUrls().isEmpty() ? "" : ", amqp " + String.join(" ", state.amqpUrls()))
                + state.frontAddress().map(address -> ", fronts " + address).orElse("");
    }

    @Override
    public List<String> details() {
        List<String> lines = new ArrayList<>(List.of("version " + Version.text(), apiAccess(), consoleAccess()));
        for (Listener each : settings.connect().listeners()) {
            if (each.isOptional()) {
                String pages = each.admitsOnlyLocalPages() ? ", for pages from http://localhost" : "";
                urls(List.of(each)).forEach(url -> lines.add("websocket " + url + pages));
            }
        }
        if (node != null) {
            lines.add(node.role());
        }
        lines.addAll(context.getBean(Storage.class).health().details());
        allWarnings(settings).forEach(warning -> lines.add("WARN " + warning));
        startWarnings().forEach(warning -> lines.add("WARN " + warning));
        return lines;
    }

    private List<String> startWarnings() {
        return Listening.warnings(
                settings.listeners(),
                context.getBean(MqttServer.class).addresses().keySet());
    }

    /** For {@code bin/mqttctl}, which reads this line. The last value may contain blanks. */
    private String apiAccess() {
        return "api " + adminUrl() + " token "
                + context.getBean(LocalToken.class).file()
                + settings.admin()
                        .tls()
                        .map(files -> " certificate " + files.certificate())
                        .orElse("");
    }

    private String consoleAccess() {
        return "console " + adminUrl() + "/console/, sign in with the token in "
                + context.getBean(LocalToken.class).file();
    }

    private String adminUrl() {
        InetSocketAddress address = adminAddress();
        String host =
                address.getAddress().isAnyLocalAddress() ? "127.0.0.1:" + address.getPort() : Listening.text(address);
        return settings.admin().scheme() + "://" + host;
    }

    private static List<String> allWarnings(Settings settings) {
        List<String> all = new ArrayList<>(settings.warnings());
        all.addAll(settings.hostWarnings());
        return all;
    }

    public static void main(String[] args) throws InterruptedException {
        Launch.run("gateway", args, folders -> {
            WarmUp warmUp = WarmUp.begin();
            Supplier<Settings> settings = () -> Settings.load(folders.configuration, folders.home, System.getenv());
            Settings first = settings.get();
            NameWait names = NameWait.of(first);
            // The address for other gateways depends on the route to the members.
            return names.start(() -> start(names.hasWaited() ? settings.get() : first, warmUp));
        });
    }
}
