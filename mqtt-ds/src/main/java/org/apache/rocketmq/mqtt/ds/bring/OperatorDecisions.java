// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bring;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;

/** Checks what an operator decides about a topic, before anything changes. Any thread. */
public record OperatorDecisions(
        Cluster cluster, ParentTopics parents, TopicDirectory topics, Nodes nodes, boolean createsTopics)
        implements TopicDecisions {

    @Override
    public boolean mayReachDevices(String topic) {
        return parents.isOpen(topic);
    }

    @Override
    public String defaultBeside(String topic) {
        return parents.defaultBeside(topic);
    }

    @Override
    public CompletionStage<Void> open(String topic) {
        return topics.open(topic);
    }

    @Override
    public CompletionStage<Void> openAndBring(String topic) {
        return Stages.invoke(() -> {
                    requireChangeable(topic);
                    return cluster.routes().queues(topic);
                })
                .thenCompose(queues -> {
                    if (queues.isEmpty() && !createsTopics) {
                        throw refusal(
                                topic, "missing in RocketMQ (expected: created, since autoCreateTopics is false)");
                    }
                    if (cluster.routes().isCompacted(topic)) {
                        throw refusal(
                                topic,
                                "a compaction topic, in which the copies would replace newer messages (expected:"
                                        + " opened without bring)");
                    }
                    return topics.open(topic);
                })
                .thenCompose(opened -> cluster.openTopics().bring(topic));
    }

    @Override
    public CompletionStage<Void> close(String topic) {
        return Stages.invoke(() -> {
            requireChangeable(topic);
            return topics.close(topic);
        });
    }

    @Override
    public CompletionStage<Void> reload() {
        return topics.loadDecisions();
    }

    /** Release 2.2.0 would go on using a closed topic, and its replays would repeat the copies. */
    private void requireChangeable(String topic) {
        if (!nodes.allSupport(Feature.FORMAT_7)) {
            throw refusal(topic, Feature.NOT_YET);
        }
        if (topic.equals(parents.defaultBeside(topic))) {
            throw refusal(topic, "the default topic (expected: a first level)");
        }
    }

    private static GatewayException refusal(String topic, String why) {
        return new GatewayException(Category.REFUSED, "topic " + topic + ": " + why);
    }
}
