// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.routes.RoutePoller;
import org.apache.rocketmq.mqtt.meta.client.routes.RouteReplica;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaOperations;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRetainedStore;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaRouteTable;
import org.apache.rocketmq.mqtt.meta.client.stores.MetaWillStore;

/** What this node has of one partition of the metadata. */
public record PartitionClient(
        int number,
        Transport transport,
        RouteReplica replica,
        RoutePoller poller,
        MetaOperations meta,
        MetaRouteTable routes,
        MetaWillStore wills,
        MetaRetainedStore retained) {}
