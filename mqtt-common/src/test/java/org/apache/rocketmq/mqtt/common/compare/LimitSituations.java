// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.apache.rocketmq.mqtt.common.compare.Situation.same;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Large and many things, with the default limits of both servers. */
final class LimitSituations {

    static final List<Situation> ALL = List.of(
            same("large-message", LimitSituations::largeMessage, "3000000 bytes; 3000000 bytes"),
            same("maximum-packet-size", run -> maximumPacketSize(run, 10), "[small]"),
            new Situation("too-large-for-client", run -> maximumPacketSize(run, 2), "[small]", "[]"),
            same("many-subscriptions", LimitSituations::manySubscriptions, "SUBACK 1; last"),
            same("long-topic", run -> topic(run, "/" + "x".repeat(4_000)), "arrived"),
            same("deep-topic", run -> topic(run, "/x".repeat(190)), "arrived"),
            same("long-client-id", run -> clientId(run, 200), "new session"),
            new Situation("client-id-length", run -> clientId(run, 300), "refused 2", "new session"),
            new Situation("backlog", LimitSituations::backlog, "[1..100]; [101..1500]", "[1..100]; [101..1000]"));

    private LimitSituations() {}

    private static void largeMessage(ScriptRun run) throws IOException {
        ScriptClient device = run.client("a3").connect().subscribe(run.topic, 1);
        ScriptClient publisher = run.another().publish(run.topic, "x".repeat(3_000_000), 1, true, 0);
        run.note(device.take().size() + " bytes");
        run.note(run.another().subscribe(run.topic, 1).take().size() + " bytes");
        publisher.publish(run.topic, "", 1, true, 0);
    }

    /** A message that is too large counts as sent, and frees its place in the window [MQTT5-3.1.2-25]. */
    private static void maximumPacketSize(ScriptRun run, int window) throws IOException {
        ScriptClient device = run.client("a5")
                .maximumPacketSize(200)
                .receiveMaximum(window)
                .connect()
                .subscribe(run.topic, 1);
        run.another().publishNumbers(run.topic, 5, 1, 200).publish(run.topic, "small", 1);
        run.pass(4);
        run.noteRanges(device.take(device.waiting()));
    }

    private static void manySubscriptions(ScriptRun run) throws IOException {
        List<String> filters = Stream.iterate(1, i -> i + 1)
                .limit(6_000)
                .map(i -> run.topic + "/" + i)
                .toList();
        ScriptClient hub = run.client("a3").persistent().connect().subscribe(filters, 1);
        run.note(hub.answer());
        hub.disconnect();
        run.another().publish(filters.get(filters.size() - 1), "last", 1);
        run.note(run.client("a3").persistent().connect().take().label());
        run.client("a3").connect().disconnect();
    }

    private static void topic(ScriptRun run, String end) throws IOException {
        run.note(run.another()
                .subscribe(run.topic + end, 1)
                .publish(run.topic + end, "arrived", 1)
                .take()
                .label());
    }

    private static void clientId(ScriptRun run, int length) throws IOException {
        run.note(run.client("x".repeat(length)).connect().answer());
    }

    private static void backlog(ScriptRun run) throws IOException {
        run.client("a3").persistent().connect().subscribe(run.topic, 1).disconnect();
        run.client("p3").connect().publishNumbers(run.topic, 1_500, 1, 0);
        ScriptClient device = run.client("a3").persistent().connect();
        run.noteRanges(device.take(100)); // makes room for the last message
        run.noteMessages(device.ping());
    }
}
