// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/** Notes its calls. */
final class FakeTopicDecisions implements TopicDecisions {

    final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public boolean mayReachDevices(String topic) {
        return !topic.equals("TBW102");
    }

    @Override
    public String defaultBeside(String topic) {
        return "MQTT_DEFAULT";
    }

    @Override
    public CompletionStage<Void> open(String topic) {
        return note("open " + topic);
    }

    @Override
    public CompletionStage<Void> openAndBring(String topic) {
        return topic.equals("compacted")
                ? Stages.failed(Category.REFUSED, "a compaction topic")
                : note("bring " + topic);
    }

    @Override
    public CompletionStage<Void> close(String topic) {
        return note("close " + topic);
    }

    @Override
    public CompletionStage<Void> reload() {
        return note("reload");
    }

    private CompletionStage<Void> note(String call) {
        calls.add(call);
        return CompletableFuture.completedStage(null);
    }
}
