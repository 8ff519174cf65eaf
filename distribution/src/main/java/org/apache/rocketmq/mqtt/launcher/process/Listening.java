// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.config.AdminSettings;
import org.apache.rocketmq.mqtt.launcher.config.LinkSettings;
import org.apache.rocketmq.mqtt.launcher.config.ListenSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/** Opens the listeners for clients and fronts, and describes their addresses. */
public final class Listening {

    private Listening() {}

    /** Opens the monitoring pages without the REST API. @throws StartException with the setting to change */
    public static AdminServer openPages(
            AdminSettings admin, ListenSettings listen, AdminServer.Pages pages, Meters meters) {
        try {
            return AdminServer.open(admin, pages, meters);
        } catch (IOException e) {
            throw StartException.unbound(listen, admin.address(), e);
        }
    }

    /** macOS lets a listener on loopback take the clients of another server that listens on all addresses. */
    private static boolean isFree(Listener listener) {
        return canBind(new InetSocketAddress(listener.host(), listener.port()))
                && canBind(new InetSocketAddress(listener.port()));
    }

    private static boolean canBind(InetSocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true); // as the server does, for closed connections of its last run
            probe.bind(address);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** A line for each optional listener that is not among the open ones. */
    public static List<String> warnings(List<Listener> listeners, Set<String> open) {
        return listeners.stream()
                .filter(listener -> listener.isOptional() && !open.contains(listener.name()))
                .map(Listening::describeOmitted)
                .toList();
    }

    private static String describeOmitted(Listener listener) {
        boolean isAmqp = listener.webSocketPath() == null;
        return (isAmqp ? "AMQP" : "WebSocket") + " is off: port " + listener.port()
                + " is in use (expected: a free port, or off; set "
                + (isAmqp ? "amqpPort or MQTT_AMQP_PORT" : "mqttWsPort or MQTT_MQTT_WS_PORT") + ")";
    }

    /** Leaves out an optional listener if its port is in use now. */
    public static List<Listener> toOpen(List<Listener> listeners) {
        return listeners.stream()
                .filter(listener -> !listener.isOptional() || isFree(listener))
                .toList();
    }

    /** @throws StartException with the setting to change, if an address cannot be bound */
    public static void start(MqttServer server, Settings settings) {
        List<Listener> open = toOpen(settings.listeners());
        settings.listeners().stream().filter(each -> !open.contains(each)).forEach(server::omit);
        start(server::start, server::addresses, open, settings.listen());
    }

    public static void start(
            Runnable binding,
            Supplier<Map<String, InetSocketAddress>> addresses,
            List<Listener> listeners,
            ListenSettings settings) {
        try {
            binding.run();
        } catch (GatewayException e) {
            if (!StartException.isUnbound(e)) {
                throw e;
            }
            Set<String> bound = addresses.get().keySet();
            Listener failed = listeners.stream()
                    .filter(listener -> !bound.contains(listener.name()))
                    .findFirst() // the server binds them in this order
                    .orElseThrow(() -> e);
            throw StartException.unbound(settings, new InetSocketAddress(failed.host(), failed.port()), e);
        }
    }

    /** Returns the address of the port for fronts. @throws StartException as {@link #start} does */
    public static InetSocketAddress acceptFronts(
            MqttServer server, LinkSettings link, ListenSettings settings, BooleanSupplier isReady) {
        try {
            return server.acceptFronts(link.address(), link.security(), isReady);
        } catch (GatewayException e) {
            throw StartException.isUnbound(e) ? StartException.unbound(settings, link.address(), e) : e;
        }
    }

    public static String mqttUrl(Listener listener, InetSocketAddress at) {
        String path = listener.webSocketPath();
        String shown = path == null ? "" : path.equals(Listener.ANY_PATH) ? "/mqtt" : path; // the usual path of clients
        return listener.scheme() + "://" + text(at) + shown;
    }

    /** The JDK prints {@code 0.0.0.0} as an IPv6 address. */
    public static String text(InetSocketAddress address) {
        InetAddress host = address.getAddress();
        String name = host.isAnyLocalAddress() ? "0.0.0.0" : host.getHostAddress();
        return (name.contains(":") ? "[" + name + "]" : name) + ":" + address.getPort();
    }
}
