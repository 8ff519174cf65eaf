// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.api.ApiPorts;
import org.apache.rocketmq.mqtt.common.internal.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.DelayedMessages;
import org.apache.rocketmq.mqtt.common.internal.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.Quotas;
import org.apache.rocketmq.mqtt.common.internal.Receipts;
import org.apache.rocketmq.mqtt.common.internal.Replays;
import org.apache.rocketmq.mqtt.common.internal.ReplyProofs;
import org.apache.rocketmq.mqtt.common.internal.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.SharedSecret;
import org.apache.rocketmq.mqtt.common.internal.StoredForwards;
import org.apache.rocketmq.mqtt.common.internal.Tenants;
import org.apache.rocketmq.mqtt.common.internal.Timetable;
import org.apache.rocketmq.mqtt.common.internal.TimetableWorker;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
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
import org.apache.rocketmq.mqtt.ds.Gateways;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.webhook.ForwardWebhook;
import org.apache.rocketmq.mqtt.launcher.config.DeviceSettings;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts of delayed messages, receipts, replays and forwards, and joins their duties. */
final class DeviceFeatures {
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
    record Parts(
            Metadata metadata,
            Storage storage,
            MessageStore store,
            RetainedStore retained,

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

    DeviceFeatures(DeviceSettings settings, ClientLimits limits, Ports access, Parts parts) {
        this.parts = parts;
        Storage storage = parts.storage;
        delayed = parts.metadata.timetable(DelayedMessages.TIMETABLE);
        receipts = parts.metadata.timetable(ReceiptDesk.TIMETABLE);
        Replays replays = storage.replays();
        forwards = new StoredForwards(parts.bookmarks);

        ReplyProofs replies = new ReplyProofs(() -> parts.gateways.nodes().allSupport(Feature.FLEETS), parts.host);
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
        CompletionStage<String> unused = SharedSecret.load(parts.bookmarks, ReplyProofs.SECRET, parts.host)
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

    DevicePorts ports() {
        return ports;
    }

    BacklogCounter backlogCounter() {
        return BacklogCounter.of(parts.storage.inspector());
    }

    ApiPorts.Devices forApi() {
        return new ApiPorts.Devices(
                ports,
                delayed,
                receipts,
                parts.storage::receiptsOf,
                forwards,
                () -> served().forwarding,
                () -> served().subscriptions,
                () -> served().queues,
                message -> served().takeRates.test(message));
    }

    private Served served() {
        Served now = served;
        if (now == null) {
            throw new GatewayException(Category.RETRY, "the gateway is starting (expected: try again)");
        }
        return now;
    }

    /** To be called once, when the server has started. */
    void serve(MqttServer server) {
        serve(server, forward -> new ForwardWebhook(forward, parts.meters, parts.host), server.remoteClient());
    }

    void serve(MqttServer server, Function<Forward, ForwardTarget> webhooks, RemoteClient remote) {
        Function<Forward, ForwardTarget> bridges = server.bridges(remote, parts.metadata.clients());
        Forwarding forwarding = server.forward(
                forwards,
                parts.gateways.duties(),
                forward -> (forward.bridge() == null ? webhooks : bridges).apply(forward));
        served = new Served(forwarding, server.serverSubscriptions(), server.namedQueues(), server::takeRates);
        parts.metadata.removeDeleted(
                parts.tenants, tenant -> served().queues.deleteAll(tenant, parts.metadata.clients()));
        CompletionStage<Void> unusedFirst = forwarding.reload();
        Scheduler.RepeatingTask unused = parts.scheduler.every(FORWARD_CHECK_MILLIS, () -> {
            CompletionStage<Void> unusedNext = forwarding.reload();
        });
    }
}
