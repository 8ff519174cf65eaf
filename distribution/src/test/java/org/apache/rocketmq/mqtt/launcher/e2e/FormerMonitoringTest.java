// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A running single gateway serves the metrics and pages that one of an earlier release served without clients. */
@ExtendWith(GatewayExtension.class)
final class FormerMonitoringTest {

    private static final List<String> PAGES = List.of("/", "/console", "/console/", "/api/v1/overview");

    @Test
    void metricsAndPagesAreServed(GatewayUnderTest gateway) {
        await().pollDelay(Duration.ZERO) // some metrics appear after the first contact with the broker
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> FormerList.assertKept("served.txt", servedBy(gateway.adminUri("/"))));
    }

    /** Asks the gateway that {@code record-served.sh} has started. */
    static Collection<String> offered() throws IOException, InterruptedException {
        return servedBy(URI.create(Objects.requireNonNull(System.getenv("ADMIN_URL"), "ADMIN_URL")));
    }

    /** Without the metrics of the garbage collector, which depend on the JVM. */
    private static Collection<String> servedBy(URI admin) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        Collection<String> lines = new TreeSet<>();
        get(client, admin.resolve("/metrics"))
                .body()
                .lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("jvm_gc_"))
                .forEach(line -> lines.add(line.split("[{ ]", 2)[0]));
        for (String path : PAGES) {
            int status = get(client, admin.resolve(path)).statusCode();
            if (status != 404) {
                lines.add(path + " " + status);
            }
        }
        return lines;
    }

    private static HttpResponse<String> get(HttpClient client, URI page) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    }
}
