// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.ApiPorts;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.SharedSecret;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.port.ReplyProofs;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.internal.store.DelayedMessages;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.LateChecks;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.webhook.ForwardWebhook;
import org.apache.rocketmq.mqtt.launcher.config.DeviceSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts of delayed messages, receipts, replays and forwards, and joins their duties. */
public final class DeviceFeatures {
    /** The regular check only finds changes that another gateway could not report. */
    private static final long FORWARD_CHECK_MILLIS = 60_000;

    private static final long SECRET_RETRY_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(DeviceFeatures.class);

    private final Parts parts;
    private final Timetable delayed;
    private final Timetable receipts;

    private final StoredForwards forwards;
    private final DevicePorts ports;
    private volatile @Nullable Served served;

    /** The beans that they need, any of which a plug-in may have replaced. */
    public record Parts(
            Metadata metadata,
            Storage storage,
            MessageStore store,
            RetainedOrder retained,

            Bookmarks bookmarks,
            Gateways gateways,
            Tenants tenants,
            PauseDetector pauses,
            Scheduler scheduler,
            Meters meters,
            Host host) {}

    private record Served(
            Forwarding forwarding,
            ServerSubscriptions subscriptions,
            NamedQueues queues,
            Predicate<Message> takeRates) {}

    public DeviceFeatures(DeviceSettings settings, ClientLimits limits, Ports access, Parts parts) {
        this.parts = parts;
        Storage storage = parts.storage;
        delayed = parts.metadata.timetable(DelayedMessages.TIMETABLE);
        receipts = parts.metadata.timetable(ReceiptDesk.TIMETABLE);
        Replays replays = storage.replays();
        forwards = new StoredForwards(parts.bookmarks);

        ReplyProofs replies = new ReplyProofs(parts.host);
        LateChecks rights = new LateChecks(
                new Permissions(parts.host, limits, access.authorizer(), replies, access.events(), parts.meters),
                access.authenticator(),
                parts.tenants,
                parts.meters);
        Receipts none = DevicePorts.NONE.receipts();
        DevicePorts whenDue = new DevicePorts(
                DevicePorts.NONE.delays(),
                storage.receipts().map(ReceiptDesk::withoutRefusals).orElse(none),
                replays,
                replies);
        DelayedMessages delays = new DelayedMessages(
                delayed,
                settings.delayed(),
                storage.archive()::idOf,
                new PublishStore(parts.store, parts.retained, whenDue, parts.pauses, parts.meters, false, parts.host),
                parts.pauses,
                rights::mayPublishDelayed,
                parts.host);
        Quotas quotas = parts.metadata.quotas();
        ports = new DevicePorts(
                delays,
                storage.receipts().<Receipts>map(desk -> desk).orElse(none),
                replays,
                replies,
                quotas,
                storage.topicAdmission(quotas),
                settings.backlogs(),
                parts.tenants);
        parts.metadata.limitRetained(settings.backlogs().retainedMaxAge());
        shareSecret(replies);
        join(delayed, delays);
        join(receipts, storage.receiptPublisher());
    }

    private void shareSecret(ReplyProofs replies) {
        CompletionStage<String> _ = SharedSecret.load(parts.bookmarks, ReplyProofs.SECRET, parts.host)
                .whenComplete((secret, fault) -> {
                    if (fault == null) {
                        replies.share(secret);
                    } else {
                        LOG.debug("the secret for replies cannot be read yet", fault);
                        parts.scheduler.after(SECRET_RETRY_MILLIS, () -> shareSecret(replies));
                    }
                });
    }

    private void join(Timetable timetable, TimetableWorker.Work work) {
        parts.gateways
                .duties()
                .join(
                        timetable.name(),
                        new TimetableWorker(timetable, work, parts.tenants, parts.scheduler, parts.meters, parts.host));
    }

    public DevicePorts ports() {
        return ports;
    }

    public BacklogCounter backlogCounter() {
        return BacklogCounter.of(parts.storage.inspector());
    }

    public ApiPorts.Devices forApi() {
        return new ApiPorts.Devices(
                ports,
                delayed,
                receipts,
                parts.storage::receiptsOf,
                forwards,
                () -> served().forwarding,
                () -> served().subscriptions,
                () -> served().queues,
                message -> served().takeRates.test(message),
                parts.meters);
    }

    private Served served() {
        Served now = served;
        if (now == null) {
            throw new GatewayException(Category.RETRY, "the gateway is starting (expected: try again)");
        }
        return now;
    }

    /** To be called once, when the server has started. */
    public void serve(MqttServer server) {
        serve(server, forward -> new ForwardWebhook(forward, parts.meters, parts.host), server.remoteClient());
    }

    public void serve(MqttServer server, Function<Forward, ForwardTarget> webhooks, RemoteClient remote) {
        Function<Forward, ForwardTarget> bridges = server.bridges(remote, parts.metadata.clients());
        Forwarding forwarding = server.forward(
                forwards,
                parts.gateways.duties(),
                forward -> (forward.bridge() == null ? webhooks : bridges).apply(forward));
        served = new Served(forwarding, server.serverSubscriptions(), server.namedQueues(), server::takeRates);
        parts.metadata.removeDeleted(
                parts.tenants, tenant -> served().queues.deleteAll(tenant, parts.metadata.clients()));
        CompletionStage<Void> unusedFirst = forwarding.reload();
        Scheduler.RepeatingTask _ = parts.scheduler.every(FORWARD_CHECK_MILLIS, () -> {
            CompletionStage<Void> unusedNext = forwarding.reload();
        });
    }
}
