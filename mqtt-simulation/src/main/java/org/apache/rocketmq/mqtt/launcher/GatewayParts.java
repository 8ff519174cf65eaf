// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.api.ApiPorts;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.stepback.StepBack;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.cs.net.ClientLoops;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.launcher.admin.MetadataQueries;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.launcher.storage.DeviceFeatures;
import org.apache.rocketmq.mqtt.launcher.storage.RocketMqStorage;
import org.apache.rocketmq.mqtt.launcher.storage.Storage;
import org.apache.rocketmq.mqtt.launcher.storage.StorageHealth;
import org.apache.rocketmq.mqtt.launcher.warmup.WarmUp;
import org.apache.rocketmq.mqtt.meta.client.MemberNetwork;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;

/**
 * The beans of a gateway, created and closed in Spring's order, without data folders, HTTP and Prometheus. It shares the
 * package of {@link GatewayBeans} to call it. The thread that starts and stops the process owns it.
 */
public final class GatewayParts {
    private final GatewayBeans beans = new GatewayBeans();
    private final GatewayState stage = beans.stage();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Metadata metadata;
    private final Tenants tenants;
    private final GatewayPages pages;
    private final DeviceFeatures devices;
    private final StepBack stepBack;
    private final StorageHealth health;

    /**
     * What a gateway otherwise takes from its machine.
     *
     * @param metrics the value of a metric, added up over its labels
     * @param groups the addresses of the members, which the settings of a single gateway lack
     */
    public record Surroundings(
            Host host,
            Network network,
            BrokerNetwork brokers,
            MemberNetwork members,
            List<List<String>> groups,
            Meters meters,
            ToLongFunction<String> metrics,
            Function<Forward, ForwardTarget> forwards,
            RemoteClient bridges,
            Consumer<Metadata> beforeStart) {}

    /** Returns when clients can connect. After a {@link StartException} the process must end. */
    public GatewayParts(Settings settings, Surroundings around) throws InterruptedException {
        ClusterClock clock = new ClusterClock(around.host);
        Host host = beans.host(clock);
        Meters meters = around.meters;
        ThreadScheduler scheduler = own(beans.scheduler(host));
        PauseDetector pauses = beans.stalls(host);
        Peering peering = own(beans.peering(settings, meters, host, around.network));
        metadata = openMetadata(settings.metadata(), peering, scheduler, clock, around);
        try {
            AccessFeed access = beans.accessFeed(metadata, scheduler, host);
            tenants = beans.tenants(settings, access, host);
            Authenticator authenticator = own(beans.authenticator(settings, access, tenants, stage, meters, host));
            Authorizer authorizer =
                    beans.authorizer(settings, access, tenants, metadata.nodes(), stage, meters, scheduler, host);
            Gateways gateways = beans.gateways(metadata.nodes(), peering.peers(), metadata.duties());
            ClientLoops loops = own(beans.clientLoops(settings, host, around.network));
            Traces traces = beans.traces(metadata.nodes(), host);
            RetainedOrder retained = beans.retainedOrder(metadata.retained(), host);
            DataServer data = own(Objects.requireNonNull(beans.dataServer(
                    settings,
                    loops,
                    metadata.routes(),
                    metadata.bookmarks(),
                    retained,
                    gateways,
                    scheduler,
                    pauses,
                    traces,
                    metadata,
                    tenants,
                    meters,
                    host,
                    around.brokers)));
            Storage storage = own(new RocketMqStorage(
                    data, new Storage.Parts(settings, metadata.routes(), gateways, scheduler, meters, host)));
            health = storage.health();
            EventPublisher events =
                    own(storage.openEvents(GatewayBeans.figures(around.metrics, metadata), metadata.connections()));
            Ports ports = beans.ports(
                    storage.messages(),
                    storage.queues(),
                    metadata.routes(),
                    metadata.sessions(),
                    metadata.wills(),
                    retained,
                    storage.retries(),
                    authenticator,
                    authorizer,
                    storage.memory(),
                    meters,
                    peering.peers(),
                    metadata.nodes(),
                    pauses,
                    beans.bans(metadata.bookmarks(), scheduler, host),
                    tenants,
                    events,
                    beans.history(authorizer, host),
                    Optional.of(events),
                    traces);
            devices = beans.deviceFeatures(
                    settings,
                    ports,
                    metadata,
                    storage,
                    storage.messages(),
                    retained,
                    metadata.bookmarks(),
                    gateways,
                    tenants,
                    pauses,
                    scheduler,
                    meters,
                    host);
            pages = new GatewayPages(
                    stage,
                    access,
                    metadata,
                    storage.health(),
                    peering.peers(),
                    new MetadataQueries(metadata::counts, metadata::cluster, host));
            stepBack = own(Objects.requireNonNull(
                    beans.stepBack(stage, metadata, storage, gateways, scheduler, meters, host)));
            Optional.ofNullable(beans.leaseWatch(settings, stage, metadata, storage, gateways, scheduler, meters))
                    .ifPresent(this::own);
            MqttServer server = own(beans.mqttServer(
                    settings,
                    ports,
                    loops,
                    peering,
                    metadata.nodes(),
                    stage,
                    beans.traffic(events, data, host),
                    devices,
                    metadata.bookmarks(),
                    metadata,
                    access,
                    WarmUp.none(),
                    host));
            stage.servesClients(server.clients(), server.subscriptions());
            devices.serve(server, around.forwards, around.bridges);
            settings.fronts()
                    .ifPresent(link ->
                            Listening.acceptFronts(server, link, settings.listen(), pages.watchReadiness(scheduler)));
            stage.serve(List.of(), List.of());
        } catch (StartException e) {
            close();
            throw e;
        }
    }

    private Metadata openMetadata(
            Settings.MetadataChoice choice,
            Peering peering,
            Scheduler scheduler,
            ClusterClock clock,
            Surroundings around)
            throws InterruptedException {
        Metadata opened = own(Metadata.remote(
                group -> around.members,
                around.groups,
                choice.nodeName(),
                peering.bind(choice.nodeName()),
                choice.own().timing(),
                around.meters,
                scheduler,
                clock.host()));
        opened.keepTime(clock, around.meters);
        around.beforeStart.accept(opened);
        try {
            DurableState.start(opened, choice);
        } catch (GatewayException | IOException e) {
            throw StartException.unreachable("metadata: " + e.getMessage(), e);
        }
        open.push(() -> DurableState.leave(opened, around.host));
        return opened;
    }

    private <T extends AutoCloseable> T own(T part) {
        open.push(part);
        return part;
    }

    public Tenants tenants() {
        return tenants;
    }

    public Metadata metadata() {
        return metadata;
    }

    public ApiPorts.Devices devices() {
        return devices.forApi();
    }

    /** What {@code /readyz} answers. */
    public StorageHealth health() {
        return health;
    }

    public Readiness readiness() {
        return pages.shortReadiness();
    }

    public boolean hasSteppedBack() {
        return stepBack.hasSteppedBack();
    }

    /** An operator sends the clients to other gateways, or ends that. */
    public void drain(boolean isWanted) {
        stage.drain(isWanted);
    }

    /** What SIGTERM causes. */
    public void close() {
        stage.drain();
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("a part of the gateway was not closed", e);
            }
        }
    }
}
