// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name of a host that may get its address late, or move to another one. It logs once that the name has no address,
 * however often a link tries. Thread-safe.
 */
public final class HostName {

    private static final Logger LOG = LoggerFactory.getLogger(HostName.class);

    private final String role;
    private final String name;
    private final Resolver resolver;
    private final AtomicBoolean isMissing = new AtomicBoolean();

    /** Finds the addresses of a name or of an IP address, and may block for seconds. */
    public interface Resolver {
        Resolver SYSTEM = name -> {
            try {
                return List.of(InetAddress.getAllByName(name));
            } catch (UnknownHostException e) {
                LOG.trace("no address for name={}", name, e);
                return List.of();
            }
        };

        /** Empty if the name has none. */
        List<InetAddress> addressesOf(String name);
    }

    /** @param role what runs on the host, such as {@code gateway} */
    public HostName(String role, String name, Resolver resolver) {
        this.role = role;
        this.name = name;
        this.resolver = resolver;
    }

    /** The present addresses; empty if there are none. Blocks, so no event loop may call it. */
    public List<InetAddress> lookUp() {
        List<InetAddress> found = resolver.addressesOf(name);
        if (isMissing.getAndSet(found.isEmpty()) == found.isEmpty()) {
            return found;
        }
        if (found.isEmpty()) {
            LOG.warn("the name {} of a {} has no address: waiting for it", name, role);
        } else {
            LOG.info("the name {} of a {} leads to {}", name, role, found.get(0).getHostAddress());
        }
        return found;
    }
}
