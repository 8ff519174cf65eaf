// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.trial.ClusterInspection;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts.Server;
import org.apache.rocketmq.mqtt.ds.check.Report.Row;
import org.apache.rocketmq.mqtt.ds.internal.Network;

/** The brokers that each name server knows. A gateway may ask any of them, so all must know the same brokers. */
final class NameServers {

    private final Map<String, List<Server>> lists = new LinkedHashMap<>();
    private final Map<String, String> silent = new LinkedHashMap<>();

    private final Set<String> clusters = new TreeSet<>();
    private final String cluster;
    private boolean hasTlsFailure;

    private NameServers(String cluster) {
        this.cluster = cluster;
    }

    static NameServers ask(Host host, Network network, List<String> addresses, ClusterAccess access) {
        NameServers asked = new NameServers(access.cluster());
        for (String address : addresses) {
            try (ClusterInspection one = new ClusterInspection(host, network, List.of(address), access)) {
                asked.add(address, Answers.to(one::servers));
            } catch (GatewayException e) {
                asked.silent.put(address, String.valueOf(e.getMessage()));
                asked.hasTlsFailure |= isOfTls(e);
            }
        }
        return asked;
    }

    private static boolean isOfTls(Throwable fault) {
        return Stream.iterate(fault, Objects::nonNull, Throwable::getCause).anyMatch(SSLException.class::isInstance);
    }

    /** Keeps only brokers of the configured cluster, if there is one. */
    private void add(String address, List<Server> list) {
        list.forEach(server -> clusters.add(server.cluster()));
        lists.put(
                address,
                list.stream()
                        .filter(server -> cluster.isEmpty() || cluster.equals(server.cluster()))
                        .toList());
    }

    /** All masters and slaves, masters first. */
    List<Server> servers() {
        return lists.values().stream().flatMap(Collection::stream).distinct().toList();
    }

    List<String> answering() {
        return List.copyOf(lists.keySet());
    }

    /** @param setting what to change for other name servers */
    String describeProblem(String setting) {
        if (lists.isEmpty() && hasTlsFailure) {
            return "no name server answers: " + describeSilent()
                    + "; check rocketmqTls and its files: see docs/operation/security.md#rocketmq";
        }
        return lists.isEmpty()
                ? "no name server answers: " + describeSilent() + "; start one there, or set " + setting
                        + " for others; to try without any: bin/mqtt.sh start --embedded"
                : "name server " + String.join(";", lists.keySet()) + " knows no broker"
                        + (clusters.isEmpty()
                                ? " (expected: at least one)"
                                : " of cluster " + cluster + " (expected: rocketmqCluster is one of "
                                        + String.join(", ", clusters) + ")");
    }

    private String describeSilent() {
        return silent.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("; "));
    }

    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        Set<Server> all = Set.copyOf(servers());
        lists.forEach((address, list) -> {
            Set<String> missing = all.stream()
                    .filter(server -> !list.contains(server))
                    .map(Server::toString)
                    .collect(Collectors.toCollection(TreeSet::new));
            rows.add(
                    missing.isEmpty()
                            ? Row.passed("name server " + address)
                            : Row.failed(
                                    "name server " + address,
                                    "does not list " + String.join(", ", missing)
                                            + " (expected: all brokers register with all name servers)"));
        });
        if (cluster.isEmpty() && clusters.size() > 1) {
            rows.add(Row.failed(
                    "one cluster",
                    "there are " + String.join(", ", clusters)
                            + " (expected: rocketmqCluster in conf/service.conf names the one to use)"));
        }
        silent.forEach((address, why) -> rows.add(Row.failed("name server " + address, why)));
        return rows;
    }
}
