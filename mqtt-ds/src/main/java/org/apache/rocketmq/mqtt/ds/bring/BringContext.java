// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.send.BroughtWriter;

/** What the copies of diverted messages need. */
public record BringContext(
        Cluster cluster,
        ParentTopics parents,
        TopicDirectory topics,
        Bookmarks bookmarks,
        BroughtWriter writer,
        Scheduler scheduler,
        Meters meters) {

    Executor owner() {
        return task -> scheduler.after(0, task);
    }

    Meters.Counter copies() {
        return meters.counter("mqtt_topics_brought");
    }
}
