// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.jspecify.annotations.Nullable;

/** The state of a {@link Storage}, for operators. Only RocketMQ has brokers. */
public interface StorageHealth {

    /** The first word of its lines on the status page and in the output of a start. */
    String kind();

    /** The name servers, or the class. */
    String name();

    Readiness readiness();

    /** Why clients cannot publish; null if they can. */
    @Nullable
    String outage();

    /** More lines for the status page. */
    List<String> details();

    default SystemSource.@Nullable OwnStore ownStore() {
        return null;
    }

    default List<BrokerState> brokerStates() {
        return List.of();
    }

    default List<BrokerProblem> problems() {
        return List.of();
    }

    /** Whether the default of {@code maxRocksDbLightQueues} does not apply to this installation yet. */
    default boolean holdsBackNameBudget() {
        return false;
    }

    default Optional<BrokerProbe> probe() {
        return Optional.empty();
    }

    /** Whether {@code otherTopics=closedIfNew} leaves the topics of other applications open. */
    default boolean keepsOtherTopicsOpen() {
        return false;
    }

    default List<String> backlogProblems() {
        return List.of();
    }

    default List<String> topicProblems() {
        return List.of();
    }

    /** See {@link SystemSource#topics}. */
    default Optional<TopicDecisions> topics() {
        return Optional.empty();
    }

    default List<Finding> findings() {
        return List.of();
    }
}
