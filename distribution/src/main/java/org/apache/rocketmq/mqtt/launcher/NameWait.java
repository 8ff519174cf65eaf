// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the process of a gateway waiting while names of its name servers or members have no address, as when all pods
 * start together. If all names have addresses and a service does not answer, the start still fails. For the thread of
 * the start.
 */
final class NameWait {

    private static final Logger LOG = LoggerFactory.getLogger(NameWait.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final List<Service> services;
    private final HostName.Resolver resolver;
    private final Runnable pause;
    private final Consumer<String> report;
    private String reported = "";

    /** @param addresses {@code host:port} */
    record Service(String title, List<String> addresses) {
        boolean isWhollyIn(Set<String> missing) {
            return !addresses.isEmpty() && missing.containsAll(addresses);
        }
    }

    NameWait(List<Service> services, HostName.Resolver resolver, Runnable pause, Consumer<String> report) {
        this.services = services;
        this.resolver = resolver;
        this.pause = pause;
        this.report = report;
    }

    static NameWait of(Settings settings) {
        List<Service> services = new ArrayList<>();
        if (settings.metadata().nodes().isEmpty()) { // a node waits by itself, with its monitoring pages open
            settings.metadata().groups().forEach(partition -> services.add(new Service("metadata members", partition)));
            if (settings.ownStore().isEmpty()) {
                services.add(new Service("name servers", settings.store().nameServers()));
            }
        }
        return new NameWait(services, HostName.Resolver.SYSTEM, () -> Launch.pause(Host.system(), PAUSE), reason -> {
            LOG.warn("waiting: {}", reason);
            Launch.step(reason);
        });
    }

    /** Starts when each service has an address, and again if that fails as unreachable while other names have none. */
    <T> T start(Supplier<T> attempt) {
        while (true) {
            Set<String> missing = missing();
            if (services.stream().noneMatch(service -> service.isWhollyIn(missing))) {
                try {
                    return attempt.get();
                } catch (StartException e) {
                    if (!mayPass(e) || (missing.isEmpty() && missing().isEmpty())) {
                        throw e;
                    }
                    LOG.warn("cannot start yet, and keeps trying: {}", e.getMessage());
                }
            }
            String reason = textOf(missing);
            if (!reason.isEmpty() && !reason.equals(reported)) {
                reported = reason;
                report.accept(reason);
            }
            pause.run();
        }
    }

    /** Members that refuse this gateway cause the same exit code as those that do not answer. */
    private static boolean mayPass(StartException fault) {
        return fault.isUnreachable()
                && !(fault.getCause() instanceof GatewayException cause && cause.category() == Category.FATAL);
    }

    boolean hasWaited() {
        return !reported.isEmpty();
    }

    private Set<String> missing() {
        return services.stream()
                .flatMap(service -> service.addresses().stream())
                .filter(this::isMissing)
                .collect(Collectors.toSet());
    }

    private boolean isMissing(String address) {
        int colon = address.lastIndexOf(':');
        return colon > 0 && resolver.addressesOf(address.substring(0, colon)).isEmpty();
    }

    /** Empty if all names have an address. */
    private String textOf(Set<String> missing) {
        List<String> parts = new ArrayList<>();
        for (Service service : services) {
            List<String> names =
                    service.addresses().stream().filter(missing::contains).toList();
            if (!names.isEmpty()) {
                parts.add("the " + service.title() + " " + String.join(",", names));
            }
        }
        return parts.isEmpty() ? "" : "DNS has no address for " + String.join(" and ", parts);
    }
}
