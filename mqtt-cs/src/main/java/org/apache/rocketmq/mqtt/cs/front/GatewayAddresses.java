// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.peer.PeerAddress;

/** Resolves the names of the gateways again and again. Owns the thread {@code front-resolver}. Thread-safe. */
final class GatewayAddresses implements AutoCloseable {
    private static final long PAUSE_MILLIS = 2_000;

    private final Map<PeerAddress, HostName> names = new LinkedHashMap<>();
    private final Map<PeerAddress, List<InetSocketAddress>> resolved = new ConcurrentHashMap<>();
    private final ThreadScheduler thread;

    GatewayAddresses(Host host, List<String> gateways) {
        this.thread = host.newScheduler("front-resolver");
        for (String text : gateways) {
            PeerAddress gateway = PeerAddress.parse(text, 0);
            names.put(gateway, new HostName("gateway", gateway.host(), HostName.Resolver.SYSTEM));
        }
    }

    void start() {
        thread.after(0, this::resolve);
        Scheduler.RepeatingTask _ = thread.every(PAUSE_MILLIS, this::resolve);
    }

    /** A name keeps its last addresses while it cannot be resolved. */
    private void resolve() {
        names.forEach((gateway, name) -> {
            List<InetSocketAddress> found = name.lookUp().stream()
                    .map(address -> new InetSocketAddress(address, gateway.port()))
                    .toList();
            if (!found.isEmpty()) {
                resolved.put(gateway, found);
            }
        });
    }

    Set<InetSocketAddress> current() {
        return resolved.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        thread.close();
    }
}
