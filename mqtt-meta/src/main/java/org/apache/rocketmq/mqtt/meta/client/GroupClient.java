// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

/** What this node has of one Raft group of the metadata. */
record GroupClient(
        int number,
        Transport transport,
        RouteReplica replica,
        RoutePoller poller,
        MetaOperations meta,
        MetaRouteTable routes,
        MetaWillStore wills,
        MetaRetainedStore retained) {}
