// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.meta.command.Answer.ClusterView;
import org.apache.rocketmq.mqtt.meta.command.Answer.Living;
import org.apache.rocketmq.mqtt.meta.command.Answer.Member;
import org.apache.rocketmq.mqtt.meta.command.Answer.StatusCounts;
import org.apache.rocketmq.mqtt.meta.command.ClusterState;

/**
 * The page {@code /status} of a gateway.
 *
 * @param node name of the gateway
 * @param lines about its parts
 * @param cluster empty if the metadata does not answer
 * @param isLinked whether the gateway is connected to the gateway with this name
 */
public record StatusPage(
        String node,
        Readiness readiness,
        List<String> lines,
        Optional<ClusterView> cluster,
        Predicate<String> isLinked) {

    private static final String GAP = "  ";

    /** The numbers of sessions and other entries in the metadata. */
    public static String figures(StatusCounts counts) {
        return "applied=" + counts.appliedIndex() + " nodes=" + counts.nodes() + " sessions=" + counts.sessions()
                + " connected=" + counts.claims() + " retained=" + counts.retained() + " routes=" + counts.routes()
                + " wills-due=" + counts.dueWills();
    }

    /** Each line ends with a line feed. */
    public String text() {
        List<String> all = new ArrayList<>();
        all.add("node " + node);
        all.add("state " + readiness.reason());
        all.addAll(lines);
        cluster.ifPresent(view -> {
            all.addAll(idleGateways(view));
            all.addAll(gateways(view));
            all.addAll(duties(view));
            all.addAll(members(view));
        });
        return all.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    /** The metadata does not know why a gateway takes no duties. This one tells its own reason in its state. */
    private List<String> idleGateways(ClusterView view) {
        return view.nodes().stream()
                .map(living -> living.node().name())
                .filter(name -> !name.equals(node) && !view.duties().containsKey(ClusterState.readiness(name)))
                .sorted()
                .map(name -> "gateway " + name
                        + " takes no work: it starts, stops or has stepped back. mqttctl status tells why")
                .toList();
    }

    private List<String> gateways(ClusterView view) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("gateway", "peers at", "last heard", "link"));
        for (Living each : sorted(view.nodes(), living -> living.node().name())) {
            Node other = each.node();
            String address = other.peerAddress().isEmpty() ? "-" : other.peerAddress();
            String link = isLinked.test(other.name()) ? "linked" : "not linked";
            rows.add(List.of(
                    other.name(),
                    address,
                    ago(each.silentMillis()),
                    other.name().equals(node) ? "this one" : link));
        }
        return table(rows);
    }

    /** One line for each gateway, because there are many duties and few gateways. */
    private static List<String> duties(ClusterView view) {
        Map<String, List<String>> byHolder = new TreeMap<>();
        new TreeMap<>(view.duties())
                .forEach((duty, holder) -> byHolder.computeIfAbsent(holder, name -> new ArrayList<>())
                        .add(duty));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("duties of", "are"));
        byHolder.forEach((holder, names) -> rows.add(List.of(holder, String.join(" ", names))));
        return table(rows);
    }

    private static List<String> members(ClusterView view) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("metadata member", "role", "last heard"));
        for (Member each : sorted(view.members(), Member::address)) {
            rows.add(List.of(each.address(), each.role(), ago(each.silentMillis())));
        }
        return table(rows);
    }

    private static <T> List<T> sorted(List<T> all, Function<T, String> name) {
        return all.stream().sorted(Comparator.comparing(name)).toList();
    }

    private static String ago(long millis) {
        return String.format(Locale.ROOT, "%.1f s ago", millis / 1_000.0);
    }

    /** An empty line, then the rows with aligned columns. With only the heading, there is no table. */
    private static List<String> table(List<List<String>> rows) {
        if (rows.size() == 1) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(List.of(""));
        int[] widths = IntStream.range(0, rows.get(0).size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                line.append(cell)
                        .append(" ".repeat(widths[column] - cell.length()))
                        .append(GAP);
            }
            lines.add(line.toString().stripTrailing());
        }
        return Collections.unmodifiableList(lines);
    }
}
