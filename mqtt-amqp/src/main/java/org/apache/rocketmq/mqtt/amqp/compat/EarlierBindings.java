// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.compat;

import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.topology.Topology;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.compat.UsableFeatures;
import org.apache.rocketmq.mqtt.cs.group.request.QueueRequest;

/** Bindings for gateways of earlier releases, which know only filters, and change one at a time. */
public final class EarlierBindings {
    private EarlierBindings() {}

    /** Refuses a binding that no filter expresses. */
    public static Binding filterOf(Topology topology, Binding asked) {
        if (!asked.isExact() || topology.isListed(asked.source())) {
            throw ReplyCode.PRECONDITION_FAILED.because("this kind of binding is " + UsableFeatures.NOT_YET);
        }
        return Binding.of(asked.filter());
    }

    public static QueueRequest firstStepOf(QueueRequest.Rebind request, Tenant tenant) {
        if (request.added().isEmpty()) {
            return new QueueRequest.Unbind(
                    tenant.qualify(request.removed().get(0).filter()));
        }
        Binding added = request.added().get(0);
        if (!added.equals(Binding.of(added.filter()))) {
            throw new GatewayException(
                    GatewayException.Category.RETRY, "links of exchanges are " + UsableFeatures.NOT_YET);
        }
        return new QueueRequest.Bind(tenant.qualify(added.filter()));
    }
}
