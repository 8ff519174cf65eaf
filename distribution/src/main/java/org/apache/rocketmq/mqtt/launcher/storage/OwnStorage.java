// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.port.Unavailable;
import org.apache.rocketmq.mqtt.common.internal.store.StoreArchive;
import org.apache.rocketmq.mqtt.common.internal.store.StoreQueues;
import org.apache.rocketmq.mqtt.common.internal.store.StoreRouteRequests;
import org.apache.rocketmq.mqtt.common.internal.store.StoreWriter;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.internal.timetable.TimetableWorker;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.FigureSource;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.event.ReceiptPublisher;
import org.apache.rocketmq.mqtt.ds.event.SystemMessages;

/** The class in {@code storeClass} as the storage. Owns the started store. */
public final class OwnStorage implements Storage {

    private final Store store;
    private final Storage.Parts parts;
    private final StoreWriter writer;
    private final StoreQueues queues;
    private final MemoryBudget memory;
    private final StoreArchive archive;
    private final SystemMessages subscribers;
    private final ReceiptDesk receipts;

    public OwnStorage(Store store, Storage.Parts parts, Timetable awaitedReceipts, Tracer tracer) {
        this.store = store;
        this.parts = parts;
        boolean hasPrivateP2p = parts.settings().store().hasPrivateP2p();
        BooleanSupplier isUpgraded = () -> parts.gateways().nodes().allSupport(Feature.FORMAT_7);
        writer =
                new StoreWriter(store, parts.routes(), hasPrivateP2p, isUpgraded, tracer, parts.meters(), parts.host());
        queues = new StoreQueues(store, parts.host());
        memory = MemoryBudget.ofGateway(Runtime.getRuntime().maxMemory() / 8, parts.meters());
        archive = new StoreArchive(store);
        subscribers = new SystemMessages(parts.routes(), writer::appendTo);
        receipts = new ReceiptDesk(
                awaitedReceipts,
                parts.settings().devices().receipts(),
                new QueueDirectory(parts.routes(), hasPrivateP2p, isUpgraded),
                archive::idOf,
                parts.gateways().nodes().self(),
                parts.meters(),
                parts.host());
    }

    public void answerRouteRequests(Bookmarks bookmarks) {
        RouteCopy routes = RouteCopy.of(parts.routes());
        if (routes != null) {
            parts.gateways()
                    .duties()
                    .join(
                            StoreRouteRequests.DUTY,
                            new StoreRouteRequests(store, writer, routes, bookmarks, parts.scheduler()));
        }
    }

    @Override
    public MessageStore messages() {
        return writer;
    }

    @Override
    public LightQueues queues() {
        return queues;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public RetryStore retries() {
        return writer;
    }

    @Override
    public Redelivery redelivery() {
        return writer;
    }

    @Override
    public StoredQueues inspector() {
        return queues;
    }

    @Override
    public MessageArchive archive() {
        return archive;
    }

    @Override
    public MessageSearch search() {
        return archive;
    }

    @Override
    public Replays replays() {
        return Unavailable.WITHOUT_ROCKETMQ;
    }

    @Override
    public Optional<ReceiptDesk> receipts() {
        return Optional.of(receipts);
    }

    @Override
    public TimetableWorker.Work receiptPublisher() {
        return ReceiptPublisher.onlyTo(subscribers);
    }

    @Override
    public CompletionStage<List<String>> receiptsOf(String messageId) {
        return Unavailable.WITHOUT_ROCKETMQ.refuse("stored receipts");
    }

    @Override
    public EventPublisher openEvents(FigureSource figures, OpenConnections connections) {
        return new EventPublisher(
                subscribers,
                parts.routes(),
                parts.gateways(),
                parts.settings().events().figures() ? figures : null,
                parts.scheduler(),
                parts.meters(),
                parts.host());
    }

    @Override
    public StorageHealth health() {
        return new OwnStoreHealth(store);
    }

    @Override
    public void close() {
        store.close();
    }
}
