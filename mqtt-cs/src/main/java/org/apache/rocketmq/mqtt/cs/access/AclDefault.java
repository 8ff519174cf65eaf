// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

/** The decision about a request of the default tenant that no rule matches. */
public enum AclDefault {
    ALLOW,
    DENY,
    /** Allows, and warns if stored rules leave requests to it. */
    UNSET,
    /** Denies while there are stored rules. Like {@link #UNSET} if an earlier release has stored the first ones. */
    DENY_IF_NEW
}
