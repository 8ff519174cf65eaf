// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.security.Security;

/** Java keeps the addresses of a name for 30 seconds and a failed lookup for 10, so a host that moves is found late. */
public final class NameCache {

    private NameCache() {}

    /**
     * Changes the whole JVM, so only a {@code main} method calls it, and never a gateway inside another program. Java
     * reads the setting once, at the first lookup.
     */
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.setProperty("networkaddress.cache.ttl", "2"); // gRPC has a second cache, and reads this property
    }
}
