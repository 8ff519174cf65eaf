// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import org.apache.rocketmq.mqtt.common.model.Tenant;

/** The decision about a request of the default tenant that no rule matches. */
public enum AclDefault {
    ALLOW,
    DENY,
    /** Allows while there are no rules, and then denies. Each other tenant decides this way. */
    DENY_IF_NEW;

    /**
     * Whether stored rules of a release up to 2.2.0 allowed what they left undecided, and need {@link EarlierRules}.
     *
     * @param isNew whether the metadata has the row {@code AccessStore.NEW_RULES}
     */
    public boolean allowedTheRest(Tenant tenant, boolean isNew) {
        return !tenant.isDefault() || (this == DENY_IF_NEW && !isNew);
    }
}
