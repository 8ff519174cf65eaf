// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import org.apache.rocketmq.mqtt.common.port.Meters;

/** The meters of reading light queues, resolved once. */
final class LmqMeters {

    final Meters.Counter pulls;
    final Meters.Counter feedPulls;
    final Meters.Counter feedEntries;
    final Meters.Counter pullsWithMessages;
    final Meters.Counter messages;
    final Meters.Counter confirmed;
    final Meters.Counter shared;
    final Meters.Counter catchUpPulls;
    final Meters.Counter offsetSearches;
    final Meters.Counter pullFailures;
    final Meters.Counter pullsReplaced;
    final Meters.Counter arrivalsNotFound;
    final Meters.Counter undecodable;
    final Meters.Counter expired;
    final Meters.Counter copiesSkipped;
    final Meters.Counter entriesOfOthers;
    final Meters.Counter displaced;
    final Meters.Counter offsetResets;
    final Meters.Timer arrivalToRead;
    final Meters.Timer catchUpLatency;

    LmqMeters(Meters meters) {
        pulls = meters.counter("mqtt_pulls", "kind", "tail");
        feedPulls = meters.counter("mqtt_pulls", "kind", "gateway");
        feedEntries = meters.counter("mqtt_pull_messages", "kind", "gateway");
        pullsWithMessages = meters.counter("mqtt_pulls_found", "kind", "tail");
        messages = meters.counter("mqtt_pull_messages", "kind", "tail");
        confirmed = meters.counter("mqtt_pull_confirmed");
        shared = meters.counter("mqtt_pull_shared");
        catchUpPulls = meters.counter("mqtt_pulls", "kind", "laggard");
        offsetSearches = meters.counter("mqtt_queue_searches");
        pullFailures = meters.counter("mqtt_pull_failures");
        pullsReplaced = meters.counter("mqtt_pulls_given_up");
        arrivalsNotFound = meters.counter("mqtt_arrivals_not_found");
        expired = meters.discard("expired_at_broker");
        undecodable = meters.discard("undecodable");
        copiesSkipped = meters.counter("mqtt_copies_skipped");
        entriesOfOthers = meters.counter("mqtt_bucket_entries_skipped");
        displaced = meters.discard("displaced_by_copy");
        offsetResets = meters.counter("mqtt_store_resets");
        arrivalToRead = meters.timer("mqtt_pull_latency", "kind", "tail");
        catchUpLatency = meters.timer("mqtt_pull_latency", "kind", "laggard");
        // Always 0: dashboards may read them.
        meters.counter("mqtt_queues_deleted");
        meters.counter("mqtt_queue_deletions_refused");
        meters.counter("mqtt_queue_deletions_forgotten");
        meters.gauge("mqtt_unused_queues", () -> 0);
    }
}
