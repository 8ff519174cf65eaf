// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.jspecify.annotations.Nullable;

/** The state of the RocketMQ cluster. */
record RocketMqHealth(DataServer dataServer, List<String> nameServers) implements StorageHealth {

    @Override
    public String kind() {
        return "rocketmq";
    }

    @Override
    public String name() {
        return String.join(";", nameServers);
    }

    @Override
    public Readiness readiness() {
        return Readiness.ofBrokers(dataServer.isReady(), dataServer.takesMessages(), dataServer.delivers());
    }

    @Override
    public @Nullable String outage() {
        return dataServer.takesMessages() ? null : "no broker accepts messages: clients cannot publish";
    }

    @Override
    public boolean holdsBackNameBudget() {
        return dataServer.holdsBackNameBudget();
    }

    @Override
    public List<BrokerState> brokerStates() {
        return dataServer.brokerStates();
    }

    @Override
    public List<BrokerProblem> problems() {
        return dataServer.problems();
    }

    @Override
    public Optional<BrokerProbe> probe() {
        return Optional.of(dataServer.probe());
    }

    @Override
    public List<Finding> findings() {
        return dataServer.findings();
    }

    @Override
    public boolean keepsOtherTopicsOpen() {
        return dataServer.topicWarning().isPresent();
    }

    @Override
    public List<String> backlogProblems() {
        return dataServer.backlogProblems();
    }

    @Override
    public List<String> topicProblems() {
        return dataServer.topicProblems();
    }

    @Override
    public Optional<TopicDecisions> topics() {
        return Optional.of(dataServer.topicDecisions());
    }

    /** A line for each broker, then a line for each problem. */
    @Override
    public List<String> details() {
        List<String> lines = new ArrayList<>();
        dataServer.brokers().forEach(broker -> lines.add("broker " + broker));
        dataServer.problems().forEach(problem -> lines.add((problem.isError() ? "ERROR " : "WARN ") + problem.text()));
        dataServer.findings().forEach(finding -> lines.add(finding.level() + " " + finding.text()));
        dataServer.topicWarning().ifPresent(warning -> lines.add("WARN " + warning));
        topicProblems().forEach(problem -> lines.add("WARN " + problem));
        backlogProblems().forEach(problem -> lines.add("WARN " + problem));
        return lines;
    }
}
