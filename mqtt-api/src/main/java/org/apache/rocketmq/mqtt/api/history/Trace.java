// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import java.time.Instant;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * What an operator wants to know: everything about one client, or about the topics that match a filter.
 *
 * @param client null if there is a filter
 * @param filter null if there is a client
 * @param until when the recording ends
 */
public record Trace(
        String name, @Nullable String client, @Nullable String filter, Instant until) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /** @throws IllegalArgumentException if a value is not valid */
    public Trace {
        if (!NAME.matcher(Tenant.local(name)).matches()) {
            throw new IllegalArgumentException(
                    "name: " + name + " (expected: 1 to 64 letters, digits, dots, dashes or underscores)");
        }
        if ((client == null) == (filter == null)) {
            throw new IllegalArgumentException("client and filter: both or neither (expected: one of them)");
        }
        if (!Tenant.of(name).isDefault()
                && !Tenant.of(name).equals(Tenant.of(client != null ? client : String.valueOf(filter)))) {
            throw new IllegalArgumentException("name: " + name + " (expected: a client or filter of the same tenant)");
        }
        String fault = client != null ? ClientId.fault(client) : TopicFilter.fault(String.valueOf(filter));
        if (fault != null) {
            throw new IllegalArgumentException((client != null ? "client: " : "filter: ") + fault);
        }
    }
}
