// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import org.apache.rocketmq.mqtt.common.port.Meters;

/** The meters of reading light queues, resolved once. */
public final class LmqMeters {

    public final Meters.Counter pulls;
    public final Meters.Counter feedPulls;
    public final Meters.Counter feedEntries;
    public final Meters.Counter pullsWithMessages;
    public final Meters.Counter messages;
    public final Meters.Counter confirmed;
    public final Meters.Counter shared;
    public final Meters.Counter catchUpPulls;
    public final Meters.Counter offsetSearches;
    public final Meters.Counter pullFailures;
    public final Meters.Counter pullsReplaced;
    public final Meters.Counter arrivalsNotFound;
    public final Meters.Counter undecodable;
    public final Meters.Counter expired;
    public final Meters.Counter copiesSkipped;
    public final Meters.Counter entriesOfOthers;
    public final Meters.Counter displaced;
    public final Meters.Counter offsetResets;
    public final Meters.Timer arrivalToRead;
    public final Meters.Timer catchUpLatency;

    public LmqMeters(Meters meters) {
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
