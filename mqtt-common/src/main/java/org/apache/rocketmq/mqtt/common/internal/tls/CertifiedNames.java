// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.tls;

/** Compares host names that the JDK refuses to compare, such as those with an underscore. */
public final class CertifiedNames {
    private CertifiedNames() {}

    /** A wildcard stands for the whole first label, before at least two others (RFC 9525 section 6.3). */
    public static boolean covers(String certified, String host) {
        int dot = host.indexOf('.');
        return certified.equalsIgnoreCase(host)
                || (dot != host.lastIndexOf('.') && certified.equalsIgnoreCase("*" + host.substring(dot)));
    }
}
