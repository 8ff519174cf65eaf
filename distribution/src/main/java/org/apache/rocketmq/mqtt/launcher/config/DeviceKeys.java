// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Subscriptions by the server, replays, delayed messages, receipts, and limits for backlogs. */
final class DeviceKeys {
    private DeviceKeys() {}

    static final KeySection DEVICES =
            new KeySection(SERVICE, "Subscriptions by the server, replays, delayed messages and receipts");

    static final Key<List<String>> AUTO_SUBSCRIBE = DEVICES.key(
                    "autoSubscribe",
                    "",
                    new Syntax<>(
                            "topic filters with commas between them, or empty",
                            text -> Optional.of(Syntax.split(text, ","))))
            .describe(
                    "Filters to which each client is subscribed when it connects, such as `cmd/%c:2, all/#`; see docs/guides/server-subscriptions.md.");

    static final Key<Integer> MAX_REPLAYS = DEVICES.key("maxReplays", "1000", Syntax.number(0, 1_000_000))
            .describe("Replays on this gateway at a time, also those that have reached the present.");

    static final Key<Integer> REPLAY_RATE = DEVICES.key(
                    "replayMessagesPerSecond", "100000", Syntax.number(100, 10_000_000))
            .describe(
                    "Old messages that all replays of this gateway read from the brokers, whether they match or not.");

    static final Key<Integer> REPLAY_SHARE = DEVICES.key("replaySharePercent", "25", Syntax.number(1, 100, "%"))
            .describe("Part of the time in which replays read old messages while this gateway has live messages.");

    static final Key<Integer> MAX_DELAYED = DEVICES.key("maxDelayedMessages", "1000000", Syntax.number(0, 100_000_000))
            .describe("Delayed messages that wait in the metadata; each counts once for every kilobyte.");

    static final Key<Integer> MAX_DELAYED_OF_CLIENT = DEVICES.key(
                    "maxDelayedMessagesPerClient", "100000", Syntax.number(0, 100_000_000))
            .describe("The same for one MQTT client.");

    static final Key<Integer> MAX_AWAITED_RECEIPTS = DEVICES.key(
                    "maxAwaitedReceipts", "1000000", Syntax.number(0, 100_000_000))
            .describe("Messages that wait for a receipt; a tenth of them may come from one MQTT client.");

    static final Key<Duration> RECEIPT_TIMEOUT = DEVICES.key(
                    "receiptTimeoutSeconds", "3600", Syntax.seconds(3, 31_622_400))
            .describe("When a message without an expiry gets the receipt `undelivered` if no client has answered.");

    static final KeySection BACKLOGS =
            new KeySection(SERVICE, "Limits for waiting and retained messages, by topic filter");

    static final Key<List<String>> BACKLOG_MAX_AGE = BACKLOGS.key("backlogMaxAge", "", rules("filter:time"))
            .describe(
                    "How long a message may wait for a subscriber, such as `car/+/update:none, car/+/door:30s, car/#:2h`;"
                            + " the first matching filter decides.");
    static final Key<List<String>> BACKLOG_MAX_MESSAGES = BACKLOGS.key("backlogMaxMessages", "", rules("filter:number"))
            .describe(
                    "How many of the newest messages wait for each subscription, such as `car/+/news:10, car/#:1000`.");
    static final Key<List<String>> BACKLOG_LATEST_ONLY = BACKLOGS.key("backlogLatestOnly", "", rules("topic filters"))
            .describe("Topics of which only the latest message waits, such as `car/+/config, prices/#`.");
    static final Key<List<String>> RETAINED_MAX_AGE = BACKLOGS.key("retainedMaxAge", "", rules("filter:time"))
            .describe(
                    "When retained messages are deleted, also those that exist already, such as `car/+/position:7d`.");

    /** {@link DeviceSettings} checks each rule. */
    private static Syntax<List<String>> rules(String form) {
        return new Syntax<>(form + " with commas between them, or empty", text -> Optional.of(Syntax.split(text, ",")));
    }
}
