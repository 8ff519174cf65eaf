// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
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
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.access.TokenFiles;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Refusals;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.http.HttpServer;
import org.apache.rocketmq.mqtt.api.http.MonitoringPages;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connected;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Connection;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.Disconnected;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/** The API of one gateway behind a real socket, with fakes of the other parts. */
final class TestGateway implements AutoCloseable {

    private static final int MAX_LEVELS = 6;

    static final String ADMIN = "first-admin-token";

    private final HttpClient http = HttpClient.newHttpClient();
    private volatile boolean isDraining;
    /** Why clients cannot publish. */
    volatile @Nullable String outage;

    volatile List<String> problems = List.of();

    volatile List<GatewayReport.BrokerProblem> brokerProblems = List.of();

    volatile List<String> metadataProblems = List.of();

    volatile @Nullable String compatibleWith;

    final History history = new History(Authorizer.OPEN, System::currentTimeMillis);
    final Traces traces;
    final Api api;
    private final HttpServer server;
    private boolean isClosed;
    final Tokens tokens;
    private final Path tokenFile;
    final Bans bans;
    final FakeClients clients;
    private final InMemoryRoutes routes = new InMemoryRoutes();
    /** Client and topic of each message that was delivered again. */
    final List<String> redelivered = new CopyOnWriteArrayList<>();

    final InMemoryMessageStore messages = new InMemoryMessageStore(routes);
    final FakeQueues storedQueues = new FakeQueues();
    final InMemoryMetadata retained = new InMemoryMetadata(routes);
    /** A live subscription opens when this completes. */
    volatile CompletableFuture<Void> routing = CompletableFuture.completedFuture(null);

    final FakeDevices devices;
    final FakeSearch search = new FakeSearch();
    final FakeAccess access = new FakeAccess();
    final FakeSystem system;
    final FakeNamedQueues queues;
    final Refusals refusals = new Refusals(ClientEvents.UNUSED, System::currentTimeMillis);
    final TopicActivity topics = new TopicActivity(System::currentTimeMillis);

    TestGateway(InMemoryCluster.Member member, FakeDirectory directory, Path folder) {
        this(
                member,
                directory,
                folder,
                feed -> People.of(
                        feed, SignInSettings.DEFAULT, new FastHashing(), InstantSource.system(), Host.system()));
    }

    TestGateway(
            InMemoryCluster.Member member, FakeDirectory directory, Path folder, Function<AccessFeed, People> people) {
        String name = member.self();
        devices = new FakeDevices(messages, new InMemoryMetadata(routes), directory.backlogs);
        traces = new Traces(name, System::currentTimeMillis);
        clients = new FakeClients(directory, name);
        system = new FakeSystem(clients);
        queues = new FakeNamedQueues(directory, messages);
        tokenFile = folder.resolve(name + ".tokens");
        tokens = new Tokens(
                tokenFile,
                Map.of(ADMIN, new Caller("adminToken", Role.ADMIN)),
                InstantSource.system(),
                directory.access.newFeed());
        bans = new Bans(new InMemoryMetadata(routes), System::currentTimeMillis);
        api = new Api(
                ports(member, directory, folder.resolve(name + ".charts")),
                new Access(tokens, bans, new AuditLog(name, folder.resolve(name + ".audit"), InstantSource.system())),
                people.apply(tokens.feed()),
                Host.system());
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

    private ApiPorts ports(InMemoryCluster.Member member, FakeDirectory directory, Path charts) {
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
                        List.of(),
                        Map.of("mqtt_publish_in_total", 7.0),
                        null,
                        compatibleWith),
                wanted -> isDraining = wanted,
                this::forgetBroker,
                () -> CompletableFuture.completedStage(new Totals(2, 3, 4)),
                new ApiPorts.Messages(
                        messages,
                        new RetainedOrder(retained, Host.system()),
                        new FakeArchive(messages.queueOf(new TopicFilter("a/#")), messages),
                        (client, message) -> {
                            redelivered.add(client + " " + message.topic());
                            return CompletableFuture.completedStage(null);
                        },
                        heldRoutes(),
                        access,
                        "direct",
                        search,
                        topic -> topic.split("/", -1).length > MAX_LEVELS ? "fewer levels" : null,
                        false),
                history,
                traces,
                new ApiPorts.Insight(() -> system, refusals, topics, system, access, charts),
                devices.ports(queues, Tenants.of(tokens.feed()), directory.quotas));
    }

    private RouteTable heldRoutes() {
        return (RouteTable) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RouteTable.class},
                (proxy, method, args) -> method.getName().equals("add")
                        ? routes.add((TopicFilter) args[0]).thenCompose(added -> routing)
                        : method.invoke(routes, args));
    }

    /** Adds a token to the file of this gateway. */
    void addToken(Token token) {
        TokenFiles.add(tokenFile, token);
        tokens.reload();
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

    InetSocketAddress address() {
        return server.address();
    }

    /** The answer to the first admin, which must fit a schema of the OpenAPI document. */
    JsonObject get(String path, String schema) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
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
