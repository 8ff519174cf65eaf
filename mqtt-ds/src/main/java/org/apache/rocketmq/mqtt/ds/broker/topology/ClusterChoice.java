// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.topology;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects the configured cluster of a name server, or the only one, until the gateway stops. Any thread. */
public final class ClusterChoice {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterChoice.class);

    private final boolean isConfigured;
    private volatile State state;

    /** The chosen name is empty if it is not known yet. For the topics see {@link Members}. */
    private record State(String chosen, Set<String> clusters, Set<String> foreignBrokers, Set<String> ownTopics) {}

    /** @param configured name of the cluster; empty for the only one */
    public ClusterChoice(String configured) {
        this.isConfigured = !configured.isEmpty();
        this.state = new State(configured, Set.of(), Set.of(), Set.of());
    }

    /** Leaves out the brokers of other clusters. Throws FATAL if there are several clusters and none is configured. */
    public Members own(Members all) {
        State before = state;
        String chosen = before.chosen();
        Set<String> clusters = new TreeSet<>(all.clusters().keySet());
        if (chosen.isEmpty()) {
            if (clusters.size() > 1) {
                throw new GatewayException(
                        Category.FATAL,
                        "the name server has several RocketMQ clusters: " + String.join(", ", clusters)
                                + " (expected: rocketmqCluster names the one to use)");
            }
            chosen = clusters.stream().findFirst().orElse("");
        } else if (!isConfigured && clusters.size() > 1 && !clusters.equals(before.clusters())) {
            LOG.warn(
                    "the name server has several RocketMQ clusters: {}. The gateway uses {}; set rocketmqCluster={}, or its next start fails",
                    clusters,
                    chosen,
                    chosen);
        }
        Set<String> own = all.clusters().getOrDefault(chosen, Set.of());
        Map<String, Map<Long, String>> servers = new HashMap<>(all.servers());
        servers.keySet().retainAll(own);
        Set<String> foreign = new HashSet<>(all.servers().keySet());
        foreign.removeAll(own);
        state = new State(chosen, clusters, foreign, all.ownTopics());
        return new Members(all.clusters(), servers, all.ownTopics());
    }

    /** The name of the gateway's cluster; empty if it is not known yet. */
    public String name() {
        return state.chosen();
    }

    public boolean isForeign(String broker) {
        return state.foreignBrokers().contains(broker);
    }

    public boolean isOnlyCluster() {
        return state.foreignBrokers().isEmpty();
    }

    public Set<String> ownTopics() {
        return state.ownTopics();
    }

    /** Why there is no broker of the gateway's cluster, for the operator. */
    public String describeProblem() {
        State now = state;
        return now.clusters().isEmpty() || now.clusters().contains(now.chosen())
                ? "knows no broker (expected: at least one)"
                : "knows no broker of cluster " + now.chosen() + " (expected: rocketmqCluster is one of "
                        + String.join(", ", now.clusters()) + ")";
    }
}
