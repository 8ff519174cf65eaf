// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

/** The decision about a request of the default tenant that no rule matches. */
public enum AclDefault {
    ALLOW,
    DENY,
    /**
     * Denies while there are stored rules. If these lack the stored mark {@code AccessStore.NEW_RULES}, it allows, and
     * warns if they leave requests to it.
     */
    DENY_IF_NEW
}
