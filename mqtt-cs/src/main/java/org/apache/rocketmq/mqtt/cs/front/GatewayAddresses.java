// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.peer.PeerAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the names of the gateways again and again. Owns the thread {@code front-resolver}. Thread-safe. */
final class GatewayAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayAddresses.class);
    private static final long PAUSE_MILLIS = 2_000;

    private final List<PeerAddress> names;
    private final Map<PeerAddress, List<InetSocketAddress>> resolved = new ConcurrentHashMap<>();
    private final LogThrottle throttle;
    private final ThreadScheduler thread;

    GatewayAddresses(Host host, List<String> gateways) {
        this.throttle = new LogThrottle(host::nanos);
        this.thread = host.newScheduler("front-resolver");
        this.names = gateways.stream().map(text -> PeerAddress.parse(text, 0)).toList();
    }

    void start() {
        thread.after(0, this::resolve);
        Scheduler.RepeatingTask unused = thread.every(PAUSE_MILLIS, this::resolve);
    }

    /** A name keeps its last addresses while it cannot be resolved. */
    private void resolve() {
        for (PeerAddress name : names) {
            try {
                resolved.put(
                        name,
                        Arrays.stream(InetAddress.getAllByName(name.host()))
                                .map(address -> new InetSocketAddress(address, name.port()))
                                .toList());
            } catch (UnknownHostException e) {
                if (throttle.isDue(name)) {
                    LOG.warn("gateway={} cannot be resolved: {}", name, e.getMessage());
                }
            }
        }
    }

    Set<InetSocketAddress> current() {
        return resolved.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        thread.close();
    }
}
