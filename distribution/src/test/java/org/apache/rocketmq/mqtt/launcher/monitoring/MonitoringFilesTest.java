// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.launcher.docs.RegisteredMetrics;
import org.apache.rocketmq.mqtt.launcher.e2e.GatewayExtension;
import org.apache.rocketmq.mqtt.launcher.e2e.GatewayUnderTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GatewayExtension.class)
final class MonitoringFilesTest {

    private static final Path ROOT = Path.of("..");
    private static final Pattern DOCUMENTED = Pattern.compile("`(Mqtt\\w+)`");

    /** Some metrics appear only when they are needed. They are taken from the source code. */
    @Test
    void queriesUseMetricsOfTheGateway(GatewayUnderTest gateway) throws Exception {
        OfferedSeries offered = new OfferedSeries();
        offered.addAll(gateway.admin("/metrics"));
        offered.addAll(RegisteredMetrics.scrape(ROOT));
        for (String reason : RegisteredMetrics.discardReasons(ROOT)) {
            offered.addAll("mqtt_discard_total{reason=\"" + reason + "\"} 0");
        }
        List<Query> queries = new ArrayList<>(MonitoringFiles.queriesOfPanels());
        MonitoringFiles.alerts().forEach(alert -> queries.add(alert.query()));

        List<String> unknown = new ArrayList<>();
        queries.forEach(query -> unknown.addAll(unknown(query, offered)));
        assertThat(unknown).isEmpty();
    }

    private static List<String> unknown(Query query, OfferedSeries offered) {
        List<String> unknown = new ArrayList<>();
        Set<String> labels = new TreeSet<>();
        for (Query.Selector selector : query.selectors()) {
            String metric = selector.metric();
            labels.addAll(offered.labels(metric));
            if (!offered.has(metric)) {
                unknown.add(query.place() + ": " + metric);
            }
            for (Query.Condition condition : selector.conditions()) {
                condition.values().stream()
                        .filter(value -> !offered.has(metric, condition.label(), value))
                        .forEach(value -> unknown.add(
                                query.place() + ": " + metric + "{" + condition.label() + "=\"" + value + "\"}"));
            }
        }
        Set<String> grouping = query.grouping();
        grouping.stream()
                .filter(label -> !labels.contains(label))
                .forEach(label -> unknown.add(query.place() + ": by (" + label + ")"));
        query.mentionedLabels().stream()
                .filter(label -> !(grouping.isEmpty() ? labels : grouping).contains(label))
                .forEach(label -> unknown.add(query.place() + ": label " + label + " in its text"));
        return unknown;
    }

    @Test
    void eachAlertSaysWhatIsWrongAndWhatToDo() throws IOException {
        List<MonitoringFiles.Alert> alerts = MonitoringFiles.alerts();
        assertThat(alerts).allSatisfy(alert -> {
            assertThat(alert.annotations()).containsOnlyKeys("summary", "description", "help");
            assertThat(alert.annotations().get("description")).contains("$value");
            assertThat(alert.annotations()).containsEntry("help", "docs/operation/operation.md#alerts");
        });

        String page = Files.readString(ROOT.resolve("docs/operation/operation.md"));
        assertThat(DOCUMENTED
                        .matcher(page.substring(page.indexOf("\n## Alerts\n")))
                        .results()
                        .map(found -> found.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        alerts.stream().map(MonitoringFiles.Alert::name).toList());
    }

    @Test
    void eachPanelHasADescriptionAndAUnit() throws IOException {
        List<JsonObject> panels = MonitoringFiles.panels();
        assertThat(panels).isNotEmpty().allSatisfy(panel -> {
            assertThat(panel.get("title").getAsString()).isNotBlank();
            assertThat(panel.get("description").getAsString()).isNotBlank();
            assertThat(panel.getAsJsonObject("datasource").get("uid").getAsString())
                    .isEqualTo("${datasource}");
            assertThat(panel.getAsJsonObject("fieldConfig")
                            .getAsJsonObject("defaults")
                            .get("unit")
                            .getAsString())
                    .isNotBlank();
        });
        assertThat(panels.stream().map(panel -> panel.get("id").getAsInt())).doesNotHaveDuplicates();
    }
}
