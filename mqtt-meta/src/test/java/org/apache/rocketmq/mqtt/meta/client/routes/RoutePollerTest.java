// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaClient;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaDuties;
import org.apache.rocketmq.mqtt.meta.client.lease.MetaNodes;
import org.apache.rocketmq.mqtt.meta.client.lease.NodeLease;
import org.apache.rocketmq.mqtt.meta.client.lease.Transport;
import org.apache.rocketmq.mqtt.meta.client.lease.WriteOnlyTransport;
import org.apache.rocketmq.mqtt.meta.command.Answer.RouteDelta;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.apache.rocketmq.mqtt.meta.command.RouteRow;
import org.junit.jupiter.api.Test;

final class RoutePollerTest {

    @Test
    void loadsChangesBetweenThePagesOfASnapshotBeforeTheyAreTooOld() throws InterruptedException {
        RouteRow first = new RouteRow(RouteRow.Kind.PEER, "first", RouteRow.STORED, true);
        RouteRow changed = new RouteRow(RouteRow.Kind.PEER, "changed", RouteRow.STORED, true);
        RouteRow last = new RouteRow(RouteRow.Kind.PEER, "last", RouteRow.STORED, true);
        RouteRow.Cursor cursor = new RouteRow.Cursor(7, first);
        List<RouteDelta> answers = List.of(
                new RouteDelta(true, List.of(first), 7, cursor, 50_000, false, false, null),
                new RouteDelta(false, List.of(changed), 50_000, null, 50_000, false, false, null),
                new RouteDelta(true, List.of(last), 7, null, 50_000, false, false, null),
                new RouteDelta(false, List.of(), 50_000, null, 50_000, true, false, null));
        List<String> asked = new CopyOnWriteArrayList<>();
        Transport transport = new WriteOnlyTransport() {
            @Override
            public CompletionStage<Reply> write(byte[] entry) {
                return new CompletableFuture<>();
            }

            @Override
            public CompletionStage<RouteDelta> poll(Query.RouteChanges query, int waitMillis) {
                if (asked.size() == answers.size()) {
                    return new CompletableFuture<>();
                }
                asked.add(query.cursor() == null ? "since " + query.since() : "next page");
                return CompletableFuture.completedStage(answers.get(asked.size() - 1));
            }
        };
        Duration patience = Duration.ofSeconds(20);
        RouteReplica replica = new RouteReplica("n", new CountingMeters(), Host.system());
        try (ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
                MetaClient client = new MetaClient(
                        transport, "n", patience, fault -> {}, new CountingMeters(), scheduler, Host.system());
                NodeLease lease = new NodeLease(
                        List.of(client), "n", "n:1", 60_000, scheduler, () -> {}, () -> {}, Host.system());
                MetaDuties duties = new MetaDuties(List.of(client), lease, "n", scheduler);
                RoutePoller poller = new RoutePoller(
                        transport,
                        replica,
                        lease.inPartition(0),
                        new MetaNodes("n", lease, duties)::changed,
                        () -> {},
                        fault -> {},
                        scheduler,
                        Host.system())) {
            poller.load(patience);
            assertThat(asked).containsExactly("since -1", "since 7", "next page");
            assertThat(List.of(first, changed, last)).allMatch(row -> replica.hasPeer(new ClientId(row.key())));
            assertThat(poller.isFresh()).as("before the node has joined").isFalse();

            poller.start(50_000, patience);
            assertThat(asked).endsWith("since 50000");
        }
    }
}
