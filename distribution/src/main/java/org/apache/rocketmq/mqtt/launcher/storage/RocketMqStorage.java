// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.port.TopicAdmission;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.FigureSource;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.event.ReceiptPublisher;
import org.apache.rocketmq.mqtt.ds.replay.LogReplays;
import org.apache.rocketmq.mqtt.launcher.config.DeviceSettings;

/** RocketMQ as the storage. Owns the replays; the data server is a bean of its own. */
public final class RocketMqStorage implements Storage {

    private final DataServer data;
    private final Storage.Parts parts;
    private final LogReplays replays;
    private final ReceiptPublisher receiptPublisher;

    public RocketMqStorage(DataServer data, Storage.Parts parts) {
        this.data = data;
        this.parts = parts;
        DeviceSettings devices = parts.settings().devices();
        replays = data.openReplays(devices.replays());
        receiptPublisher = new ReceiptPublisher(
                devices.receipts().topic(),
                data.eventStores(),
                parts.routes(),
                parts.gateways().nodes(),
                parts.scheduler(),
                parts.meters());
    }

    @Override
    public MessageStore messages() {
        return data.store();
    }

    @Override
    public LightQueues queues() {
        return data.queues();
    }

    @Override
    public MemoryBudget memory() {
        return data.memory();
    }

    @Override
    public RetryStore retries() {
        return data.retries();
    }

    @Override
    public Redelivery redelivery() {
        return data.redelivery();
    }

    @Override
    public StoredQueues inspector() {
        return data.inspector();
    }

    @Override
    public MessageArchive archive() {
        return data.archive();
    }

    @Override
    public MessageSearch search() {
        return data.search();
    }

    @Override
    public Replays replays() {
        return replays;
    }

    @Override
    public TopicAdmission topicAdmission(Quotas quotas) {
        return data.topicAdmission(quotas);
    }

    @Override
    public Optional<ReceiptDesk> receipts() {
        return data.receipts();
    }

    @Override
    public TimetableWorker.Work receiptPublisher() {
        return receiptPublisher;
    }

    @Override
    public CompletionStage<List<String>> receiptsOf(String messageId) {
        return receiptPublisher.find(messageId);
    }

    @Override
    public EventPublisher openEvents(FigureSource figures, OpenConnections connections) {
        return new EventPublisher(
                parts.settings().events(),
                data.eventStores(),
                connections,
                parts.routes(),
                parts.gateways(),
                figures,
                parts.scheduler(),
                parts.meters());
    }

    @Override
    public Optional<LeaseNotices> leaseNotices() {
        return Optional.of(data.leaseNotices());
    }

    @Override
    public StorageHealth health() {
        return new RocketMqHealth(data, parts.settings().store().nameServers());
    }

    @Override
    public void close() {
        replays.close();
        data.awaitSafe(parts.settings().connect().closeTimeout());
    }
}
