// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/** RabbitMQ's rules for the names of queues and exchanges. */
final class Names {
    private Names() {}

    /** A name that a service has read from a file often ends with a line break. */
    static String of(String sent) {
        return requireLocal(sent.replace("\n", "").replace("\r", ""));
    }

    /** Refuses a name or key that could pass for one of another tenant. */
    static String requireLocal(String name) {
        String fault = Tenant.faultOfLocal(name);
        if (fault != null) {
            throw ReplyCode.PRECONDITION_FAILED.because(fault);
        }
        return name;
    }

    /** Only the gateway creates queues and exchanges with such a name. */
    static boolean isReserved(String name) {
        return name.startsWith("amq.");
    }

    /** The name of an exchange to declare, delete or bind to. */
    static String ofExchange(String sent) {
        String name = of(sent);
        if (name.isEmpty()) {
            throw ReplyCode.ACCESS_REFUSED.because("operation not permitted on the default exchange");
        }
        return name;
    }
}
