// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;

/**
 * Gives the rules of the login, and the authorizer behind them, the topics, filters and queues as the client knows them.
 * The {@link Person} stays qualified, so a plug-in that knows no tenants does not take it for a user of the default tenant.
 * Thread-safe.
 */
public final class TenantAuthorizer implements Authorizer {
    private final Authorizer next;

    public TenantAuthorizer(Authorizer ofGateway) {
        this.next = new LoginAuthorizer(ofGateway);
    }

    @Override
    public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
        return next.mayPublish(client, local(client, topic), qos, retain);
    }

    @Override
    public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
        return next.maySubscribe(client, local(client, filter), qos);
    }

    @Override
    public boolean maySubscribeInPart(Person client, TopicFilter filter, Qos qos) {
        return next.maySubscribeInPart(client, local(client, filter), qos);
    }

    @Override
    public boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
        return next.maySeeClients(client, local(client, filter), qos);
    }

    @Override
    public boolean mayReplay(Person client, TopicFilter filter, Qos qos) {
        return next.mayReplay(client, local(client, filter), qos);
    }

    @Override
    public boolean mayReply(Person client, TopicName topic, Qos qos) {
        return next.mayReply(client, local(client, topic), qos);
    }

    @Override
    public boolean mayJoin(Person client, String group, TopicFilter filter, Qos qos) {
        return next.mayJoin(client, local(client, group), local(client, filter), qos);
    }

    @Override
    public boolean mayUseQueue(Person client, String queue, QueueAction action) {
        return next.mayUseQueue(client, local(client, queue), action);
    }

    @Override
    public String ruleAgainst(Person client, String action, String topic, Qos qos) {
        return next.ruleAgainst(client, action, local(client, topic), qos);
    }

    private static TopicName local(Person client, TopicName topic) {
        return client.tenant().isDefault() ? topic : Tenant.local(topic);
    }

    private static TopicFilter local(Person client, TopicFilter filter) {
        return client.tenant().isDefault() ? filter : Tenant.local(filter);
    }

    /** The name as rules see it. An operator of the cluster keeps a qualified one, which is not the default tenant's. */
    public static String local(Person client, String name) {
        return client.tenant().isDefault() ? name : Tenant.local(name);
    }
}
