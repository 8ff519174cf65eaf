// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.chart.ChartRecorder;
import org.apache.rocketmq.mqtt.api.cluster.FrontWatch;
import org.apache.rocketmq.mqtt.api.cluster.GatewayCalls;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.http.ApiRoutes;
import org.apache.rocketmq.mqtt.api.http.Dispatcher;
import org.apache.rocketmq.mqtt.api.http.HttpPipeline;
import org.apache.rocketmq.mqtt.api.http.Route;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * The REST API of a gateway. Owns the threads {@code mqtt-api}. The caller
 * accepts the connections.
 */
public final class Api implements AutoCloseable {

    private static final int THREADS = 2;
    private static final int MAX_WAITING = 1_000;

    private static final Duration ANNOUNCE_LIMIT = Duration.ofSeconds(1);

    private final Host host;
    private final ExecutorService threads;
    private final GatewayCalls calls;
    private final TopicActivity topics;
    private final ChartRecorder charts;
    private final FileDifferences files;
    private final FrontWatch fronts;
    private final List<Route> routes;
    private final HttpPipeline pipeline;

    /** To be created before this gateway connects to others, which may send questions at once. */
    public Api(ApiPorts ports, Access access, People people, Host host) {
        this.host = host;

        threads = host.newPool("mqtt-api", THREADS, MAX_WAITING);
        calls = new GatewayCalls(ports.nodes(), ports.peers(), threads, host);
        topics = ports.insight().topics();
        charts = new ChartRecorder(
                ports.insight().chartFolder(), new OwnMeters(ports, host)::read, calls, threads, host::millis);
        files = new FileDifferences(ports.insight().access(), access.tokens(), calls);
        fronts = new FrontWatch(calls, ports.devices().forwards().bookmarks());
        hideFormerTenants(ports);
        routes = new Resources(ports, calls).routes(access, people, charts, files, fronts);
        pipeline = new HttpPipeline(new ApiRoutes(new Dispatcher(
                routes,
                access.tokens(),
                people.operators(),
                ports.devices().ports().tenants(),
                access.audit(),
                threads)));
    }

    /** A new tenant must not see what this gateway remembers of a deleted one with the same name. */
    private static void hideFormerTenants(ApiPorts ports) {
        Tenants tenants = ports.devices().ports().tenants();
        ports.history().follow(tenants);
        ports.traces().omissions().follow(tenants);
        ports.insight().refusals().follow(tenants);
        tenants.onRemoval(ports.traces()::forget);
        tenants.onRemoval(ports.insight().topics()::forget);
    }

    List<Route> routes() {
        return routes;
    }

    /** Records the figures for charts and rates when they are due. To be called every second or two; does not block. */
    public CompletionStage<Void> recordFigures() {
        CompletionStage<Void> recorded = threads.isShutdown() ? null : charts.recordIfDue();
        return recorded == null ? CompletableFuture.completedStage(null) : recorded.thenRun(topics::update);
    }

    /** Logs a warning if the files of users, rules or tokens differ between gateways. To be called regularly. */
    public void compareFiles() {
        var _ = files.find();
    }

    public FrontWatch fronts() {
        return fronts;
    }

    /** Lets the API answer its requests on a connection. */
    public void addTo(ChannelPipeline connection) {
        pipeline.addTo(connection);
    }

    @Override
    public void close() {
        host.join(host.within(ANNOUNCE_LIMIT, calls.announceStop().thenCombine(fronts.finish(), (told, stored) -> true))
                .handle((answers, late) -> answers));
        threads.shutdown();
    }
}
