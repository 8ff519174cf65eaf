// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.http.HttpServer;
import org.apache.rocketmq.mqtt.api.http.MonitoringPages;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.jspecify.annotations.Nullable;

/** The API of one gateway behind a real socket, with fakes of the other parts. */
final class TestGateway implements AutoCloseable {

    static final String ADMIN = "first-admin-token";

    private final HttpClient http = HttpClient.newHttpClient();
    private volatile boolean isDraining;
    /** Why clients cannot publish. */
    volatile @Nullable String outage;

    volatile List<String> problems = List.of();

    volatile List<GatewayReport.BrokerProblem> brokerProblems = List.of();

    volatile List<String> metadataProblems = List.of();

    final History history = new History(Authorizer.OPEN, System::currentTimeMillis);
    final Traces traces;
    final Api api;
    private final HttpServer server;
    private boolean isClosed;
    final Tokens tokens;
    final Bans bans;
    final FakeClients clients;
    private final InMemoryRoutes routes = new InMemoryRoutes();
    /** Client and topic of each message that was delivered again. */
    final List<String> redelivered = new CopyOnWriteArrayList<>();

    final InMemoryMessageStore messages = new InMemoryMessageStore(routes);
    final FakeQueues storedQueues = new FakeQueues();

    TestGateway(InMemoryCluster.Member member, FakeDirectory directory, Path folder) {
        String name = member.self();
        traces = new Traces(name, System::currentTimeMillis);
        clients = new FakeClients(directory, name);
        tokens = new Tokens(
                folder.resolve(name + ".tokens"),
                Map.of(ADMIN, new Caller("adminToken", Role.ADMIN)),
                InstantSource.system());
        bans = new Bans(new InMemoryMetadata(routes), System::currentTimeMillis);
        api = new Api(ports(member, directory), new Access(tokens, bans, new AuditLog(name, InstantSource.system())));
        try {
            server = HttpServer.open(
                    new HttpServer.Settings(
                            new InetSocketAddress("127.0.0.1", 0), "", Optional.empty(), Duration.ofMinutes(1)),
                    new MonitoringPages(() -> "", () -> new MonitoringPages.State(true, "ready"), () -> ""),
                    api::addTo,
                    new CountingMeters());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ApiPorts ports(InMemoryCluster.Member member, FakeDirectory directory) {
        return new ApiPorts(
                member,
                member,
                directory,
                () -> clients,
                messages,
                storedQueues,
                () -> new GatewayReport(
                        member.self(),
                        null,
                        isDraining ? GatewayReport.DRAINING : GatewayReport.READY,
                        null,
                        "2.0",
                        Instant.EPOCH,
                        List.of("mqtt://192.0.2.9:1883"),
                        clients.count(),
                        outage,
                        problems,
                        brokerProblems,
                        metadataProblems,
                        Map.of("mqtt_publish_in_total", 7.0)),
                wanted -> isDraining = wanted,
                this::forgetBroker,
                () -> CompletableFuture.completedStage(new Totals(2, 3, 4)),
                new ApiPorts.Messages(
                        messages,
                        new InMemoryMetadata(routes),
                        new FakeArchive(messages.queueOf(new TopicFilter("a/#"))),
                        (client, message) -> {
                            redelivered.add(client + " " + message.topic());
                            return CompletableFuture.completedStage(null);
                        },
                        routes,
                        new OwnTopics(),
                        "direct"),
                history,
                traces);
    }

    /** Reports connections of a client that all ended for the same reason. */
    void reportConnections(String client, int count, String reason) {
        Connection connection = new Connection("pumps", "192.0.2.1", 1883, "5.0", 60, true, 0, 1_000);
        ClientEvents events = history.before(ClientEvents.UNUSED);
        for (int epoch = 1; epoch <= count; epoch++) {
            for (ClientEvent.Change change :
                    List.of(new Connected(connection), new Disconnected(connection, reason, "", null))) {
                events.add(new ClientEvent(new ClientId(client), epoch, epoch, System.currentTimeMillis(), change));
            }
        }
    }

    /** Knows a broker that was removed, and one that was not. */
    private boolean forgetBroker(String name) {
        if (name.equals("broker-a")) {
            throw new IllegalArgumentException("broker-a is listed by the name server");
        }
        return name.equals("broker-b");
    }

    /** Each user may publish below its name. */
    private static final class OwnTopics implements Authorizer {
        @Override
        public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
            return topic.firstLevel().equals(client.user());
        }

        @Override
        public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
            return false;
        }
    }

    InetSocketAddress address() {
        return server.address();
    }

    /** Sends a request as the first admin, to a path below {@code /api/v1}. */
    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        return send(method, path, body, ADMIN);
    }

    HttpResponse<String> send(String method, String path, String body, String token)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + address().getPort() + "/api/v1" + path))
                .method(method, BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        server.close();
        api.close();
    }
}
