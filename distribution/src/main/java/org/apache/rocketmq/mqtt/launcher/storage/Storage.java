// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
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
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.FigureSource;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.launcher.config.Settings;

/** What the parts of a gateway take from the place of its messages: RocketMQ, or the class in {@code storeClass}. */
public interface Storage extends AutoCloseable {

    MessageStore messages();

    LightQueues queues();

    /** Counts the messages that {@link #queues} and the sessions keep in memory. */
    MemoryBudget memory();

    RetryStore retries();

    Redelivery redelivery();

    StoredQueues inspector();

    MessageArchive archive();

    MessageSearch search();

    Replays replays();

    /** Only RocketMQ has topics that must be created. */
    default TopicAdmission topicAdmission(Quotas quotas) {
        return TopicAdmission.ALL;
    }

    /** Empty if a plug-in has created the data server without it. */
    Optional<ReceiptDesk> receipts();

    TimetableWorker.Work receiptPublisher();

    /** The latest published receipts of a message, as JSON. */
    CompletionStage<List<String>> receiptsOf(String messageId);

    /** The caller closes it. */
    EventPublisher openEvents(FigureSource figures, OpenConnections connections);

    StorageHealth health();

    /** Only RocketMQ carries them. */
    default Optional<LeaseNotices> leaseNotices() {
        return Optional.empty();
    }

    @Override
    void close();

    /** The beans that both kinds need. */
    record Parts(
            Settings settings, RouteTable routes, Gateways gateways, Scheduler scheduler, Meters meters, Host host) {}
}
