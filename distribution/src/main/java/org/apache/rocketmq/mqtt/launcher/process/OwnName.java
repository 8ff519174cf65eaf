// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.HostName;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name under which a member listens. After the start of a pod, DNS has no address for it yet, or still that of the
 * former pod. The methods block, so only the thread of the start calls them.
 */
public final class OwnName {

    private static final Logger LOG = LoggerFactory.getLogger(OwnName.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final String name;
    private final HostName.Resolver resolver;

    /** @param self {@code host:port} */
    public OwnName(String self) {
        this(self, HostName.Resolver.SYSTEM);
    }

    OwnName(String self, HostName.Resolver resolver) {
        this.name = MetaSettings.host(self);
        this.resolver = resolver;
    }

    /** Waits without a time limit until the name leads to this host, and logs and prints each new reason once. */
    public void await(Host host) {
        await(() -> Launch.pause(host, PAUSE), reason -> {
            LOG.warn("waiting: {}", reason);
            Launch.step(reason);
        });
    }

    void await(Runnable pause, Consumer<String> report) {
        Optional<String> reported = Optional.empty();
        for (Optional<String> reason = obstacle(); reason.isPresent(); reason = obstacle()) {
            if (!reason.equals(reported)) {
                report.accept(reason.get());
                reported = reason;
            }
            pause.run();
        }
    }

    /** Why the member cannot listen under this name yet. An IP address never changes, so it is no reason to wait. */
    Optional<String> obstacle() {
        if (name.startsWith("[") || Network.addressOf(name) != null) {
            return Optional.empty();
        }
        Optional<InetAddress> found = resolver.addressesOf(name).stream().findFirst();
        if (found.filter(NodeSearch::isOfThisHost).isPresent()) {
            return Optional.empty();
        }
        return Optional.of("the name " + name + " of this member "
                + found.map(address -> "leads to " + address.getHostAddress()).orElse("has no address")
                + " (expected: an address of this host)");
    }
}
