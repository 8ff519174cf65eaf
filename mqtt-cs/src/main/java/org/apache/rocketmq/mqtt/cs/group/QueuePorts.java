// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.cs.access.Permissions;

/** What only named queues need from their gateway. Any thread. */
public record QueuePorts(QueueProtocol protocol, BacklogCounter counter, PublishStore store, Permissions permissions) {}
