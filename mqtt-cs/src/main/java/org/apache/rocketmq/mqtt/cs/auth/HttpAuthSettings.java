// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import java.net.URI;
import java.time.Duration;

/**
 * Settings of {@link HttpAuthenticator}.
 *
 * @param token for the header {@code Authorization: Bearer}; empty: none
 * @param timeout of a request; then the client is refused
 * @param maxPending most requests at a time; further clients are refused
 * @param remembered how long a result is cached; zero: not at all
 * @param rulesMember member of the answer with access rules, as {@link JwtSettings#rulesClaim}
 * @param tenantMember member of the answer with the tenant; empty: none
 */
public record HttpAuthSettings(
        URI url,
        String token,
        Duration timeout,
        int maxPending,
        Duration remembered,
        String rulesMember,
        String tenantMember) {

    /** Omits the token. */
    @Override
    public String toString() {
        return "HttpAuthSettings[url=" + url + ", timeout=" + timeout + ", maxPending=" + maxPending + ", remembered="
                + remembered + "]";
    }
}
