// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.Set;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.access.TenantNamespaces;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Tells the {@link Namespaces} of tenants from those that operators and services use for other reasons, which belong to the
 * default tenant. Safe for any thread.
 *
 * @param ownTopics the whole names of the gateway's topics. No tenant can have their namespaces
 */
public record NamespaceOwners(Set<String> ownTopics, Tenants tenants) {

    public NamespaceOwners {
        ownTopics = Set.copyOf(ownTopics);
    }

    public boolean isOwn(String topic) {
        return ownTopics.contains(topic);
    }

    /** The tenant of a topic or message id, if this gateway knows it in any state; otherwise the default one. */
    public Tenant knownTenantOf(String topic) {
        Tenant named = Namespaces.tenantOf(topic);
        return named.isDefault() || tenants.find(named) == null ? Tenant.DEFAULT : named;
    }

    /**
     * Decides what {@link Namespaces#tenantOf(MessageExt)} returns for a message that a broker has sent. Hides one that is
     * older than its tenant, so no reader needs a check of its own.
     *
     * @param isFromItsTopic whether it was pulled from its topic. Gateways pull only their own namespaced topics and those of
     *     tenants, and a reader may outlast its tenant
     */
    public void assign(MessageExt stored, boolean isFromItsTopic) {
        Tenant named = Namespaces.tenantOf(stored);
        if (!named.isDefault()) {
            if (!isOwn(stored.getTopic())
                    && (isFromItsTopic || tenants.namespaces().hasEverExisted(named))) {
                if (!isInHistory(stored)) {
                    Namespaces.hide(stored);
                }
                return;
            }
            Namespaces.giveToDefaultTenant(stored);
        }
        String receipt = stored.getProperty(MessageProperties.RECEIPT_OF);
        if (receipt != null
                && !knownTenantOf(ReceiptRequest.parse(receipt).messageId()).isDefault()) {
            MessageAccessor.clearProperty(stored, MessageProperties.RECEIPT_OF);
        }
    }

    /**
     * Whether a topic can belong to a tenant that is newer than this gateway's list. {@link #assign} must then wait for a
     * {@linkplain TenantNamespaces#catchUp catch-up} that has begun after the message was read.
     */
    public boolean isInDoubt(String topic) {
        Tenant named = Namespaces.tenantOf(topic);
        return !named.isDefault() && !isOwn(topic) && !tenants.namespaces().hasEverExisted(named);
    }

    /** False for a message from before the creation of its tenant, which may be that of another team. */
    public boolean isInHistory(MessageExt stored) {
        long beginning = tenants.beginningOf(Namespaces.tenantOf(stored));
        // A broker whose clock is behind must not hide the first messages of devices.
        return stored.getStoreTimestamp() >= beginning
                || (GatewayStamp.isOn(stored) && stored.getBornTimestamp() >= beginning);
    }
}
