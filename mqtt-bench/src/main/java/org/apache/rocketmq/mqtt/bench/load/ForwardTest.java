// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** The rate at which a gateway on this host forwards messages to a slow HTTP receiver. */
public final class ForwardTest implements Scenario {
    private static final int TOPICS_EACH = 2;

    /** Exists in the gateway until it is closed. */
    private record Forward(AdminApi api, String name) implements AutoCloseable {

        static Forward create(AdminApi api, String name, EventReceiver receiver, String filter, Options options) {
            Forward forward = new Forward(api, name);
            Map<String, Object> settings = Report.map("url", receiver.url(), "filters", List.of(filter));
            if (!options.get("mode").equals("binary")) {
                settings.put("batchSize", options.number("batch"));
            }
            settings.put("mode", options.get("mode"));
            forward.send("PUT", Report.json(settings));
            return forward;
        }

        private void send(String method, String json) {
            HttpResponse<String> answer = api.send(method, "/forwards/" + name, json.getBytes(StandardCharsets.UTF_8))
                    .join();
            if (answer.statusCode() != 200) {
                throw new IllegalStateException(answer + ": " + answer.body());
            }
        }

        @Override
        public void close() {
            send("DELETE", "");
        }
    }

    @Override
    @SuppressWarnings("try") // the forward exists until it is closed
    public void run(Options options, Report report) throws Exception {
        AdminApi api = new AdminApi(URI.create(options.get("api")), Path.of(options.get("token-file")));
        String prefix = options.topicPrefix("forward");
        try (MqttServers servers = options.servers();
                EventReceiver hanging = new EventReceiver(EventReceiver.NEVER, payload -> {})) {
            phase("warm-up", prefix + "/warm", options, servers, api, report);
            phase("alone", prefix + "/alone", options, servers, api, report);
            try (Forward stuck = Forward.create(api, "bench-hanging", hanging, prefix + "/beside/#", options)) {
                phase("beside one that hangs", prefix + "/beside", options, servers, api, report);
                if (!Pacer.await(options.number("drain"), () -> hanging.requests() > 0)) {
                    report.fault("the receiver that hangs got no request");
                }
                hanging.close(); // deleting a forward waits for its open request
            }
        }
    }

    @SuppressWarnings("try") // the forward exists until it is closed
    private static void phase(
            String name, String prefix, Options options, MqttServers servers, AdminApi api, Report report) {
        try (Batch batch = new Batch(options, servers, prefix, options.number("pubs") * TOPICS_EACH)) {
            batch.orderByPublisher();
            Batch.Reader reader = batch.addReader(1);
            try (EventReceiver receiver =
                            new EventReceiver(options.number("request-ms"), payload -> reader.arrived(payload, 1));
                    Forward forward = Forward.create(api, "bench", receiver, prefix + "/#", options)) {
                long start = System.nanoTime();
                Map<String, Object> row = Report.map("phase", name, "published_per_second", batch.publish());
                row.put("forwarded_per_second", batch.size() * 1e9 / (reader.awaitAll(report) - start));
                row.put("requests", receiver.requests());
                report.row("phases", row);
                receiver.failures().forEach(failure -> report.fault(name + ": the receiver failed: " + failure));
            }
            batch.describe(name, report);
        }
    }
}
