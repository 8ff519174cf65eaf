// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Observation;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.Permissions;

/** What the publishers of a gateway share. Safe for any thread. */
public record PublishServices(
        ConnectSettings settings,
        Ports ports,
        PublishStore store,
        Permissions permissions,
        LeaseWaiters leaseWaiters,
        PublishMeters meters,
        Observation observer) {}
