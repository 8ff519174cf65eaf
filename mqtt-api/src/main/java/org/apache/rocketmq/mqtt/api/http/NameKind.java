// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** How a tenant's name in a request becomes a qualified one. The OpenAPI document names the kinds in {@code x-tenant}. */
public enum NameKind {
    /** Of a user, token, queue or similar thing. */
    NAME,
    /** The beginning of names. A missing one stands for all names of the tenant. */
    PREFIX,
    /** Also the session of a group, queue or forward. */
    CLIENT,
    TOPIC,
    FILTER,
    /** The id of a message, which begins with its RocketMQ topic, with or without the namespace. */
    MESSAGE;

    /**
     * A text that is not valid stays so, and its route refuses it. A filter is refused here, so that the error has the
     * index of the wrong wildcard in the local name.
     */
    String qualify(Tenant tenant, String local) {
        return switch (this) {
            case NAME, PREFIX -> tenant.qualify(local);
            case CLIENT ->
                ClientId.fault(local) == null
                        ? tenant.qualify(new ClientId(local)).value()
                        : tenant.qualify(local);
            case TOPIC ->
                TopicName.fault(local) == null
                        ? tenant.qualify(new TopicName(local)).value()
                        : tenant.qualify(local);
            case FILTER -> tenant.qualify(new TopicFilter(local)).value();
            case MESSAGE -> local.startsWith(tenant.name() + '%') ? local : tenant.name() + '%' + local;
        };
    }
}
