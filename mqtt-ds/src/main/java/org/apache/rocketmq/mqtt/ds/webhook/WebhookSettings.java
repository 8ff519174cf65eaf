// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.net.URI;
import org.apache.rocketmq.mqtt.common.http.Urls;

/**
 * Where events are sent.
 *
 * @param secret signs the events; empty: they are not signed
 * @param requiresPermission whether events wait until the receiver has permitted them
 * @param token bearer token of all requests; empty: they have none
 */
public record WebhookSettings(URI url, String secret, boolean requiresPermission, String token) {

    /** Omits the secret, the token, and the URL, which may contain one. */
    @Override
    public String toString() {
        return "WebhookSettings[host=" + Urls.hostOf(url) + "]";
    }
}
