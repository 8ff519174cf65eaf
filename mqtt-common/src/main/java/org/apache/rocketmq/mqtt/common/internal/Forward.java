// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.net.URI;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * An HTTP receiver and the topics whose messages it gets.
 *
 * @param batchSize most messages in a request; 1: single events instead of batches
 * @param secret signs the requests; empty: they are not signed
 * @param token bearer token of the requests; empty: they have none
 * @param version differs after each change
 */
public record Forward(
        String name, URI url, List<TopicFilter> filters, int batchSize, String secret, String token, long version) {
    /** Like the session of a shared group, it is kept from clients. No group has an empty name. */
    private static final String SESSION = TopicFilter.SHARED + "/forward/";

    public Forward {
        filters = List.copyOf(filters);
    }

    /** The id of the stored session with the position of a forward, and of its dead letters. */
    public static ClientId sessionOf(String name) {
        return new ClientId(SESSION + name);
    }

    public static boolean isSession(ClientId id) {
        return id.value().startsWith(SESSION);
    }

    /** Omits the secret, the token, and the URL, which may contain one. */
    @Override
    public String toString() {
        return "forward=" + name;
    }
}
