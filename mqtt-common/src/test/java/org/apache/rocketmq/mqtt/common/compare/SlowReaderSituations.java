// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.apache.rocketmq.mqtt.common.compare.Situation.same;

import java.io.IOException;
import java.util.List;
import org.apache.rocketmq.mqtt.common.compare.ScriptClient.Received;

/** Clients that stop reading or acknowledging for a while. */
final class SlowReaderSituations {

    static final List<Situation> ALL = List.of(
            same("paused-reader-qos0", run -> pausedReader(run, "a3", 0, 200), "[1..200]; [1..200]"),
            same("paused-reader-qos1", run -> pausedReader(run, "a3", 1, 200), "[1..200]; [1..200]"),
            same("paused-reader-qos2", run -> pausedReader(run, "a5", 2, 50), "[1..50]; [1..50]"),
            same("receive-maximum", run -> window(run, run.client("a5").receiveMaximum(3)), "3 in flight; [1..50]"),
            new Situation(
                    "window", run -> window(run, run.client("a3")), "32 in flight; [1..50]", "20 in flight; [1..50]"),
            same("qos0-at-full-window", SlowReaderSituations::qos0AtFullWindow, "1 passed; [1]"),
            same("takeover-of-paused-reader", SlowReaderSituations::takeover, "[1..100]"),
            new Situation(
                    "smaller-window-after-return",
                    SlowReaderSituations::smallerWindow,
                    "2 in flight; [1 DUP, 2 DUP, 3 DUP, 4..6]",
                    "3 in flight; [1 DUP, 2 DUP, 3 DUP, 4..6]"));

    private static final int SIZE = 32 * 1_024;

    private SlowReaderSituations() {}

    /** The publisher and another subscriber finish before the device reads a byte. */
    private static void pausedReader(ScriptRun run, String name, int qos, int count) throws IOException {
        ScriptClient device = run.client(name).connect().subscribe(run.topic, qos);
        ScriptClient other = run.another().subscribe(run.topic, qos);
        run.client("p3")
                .connect()
                .publishNumbers(run.topic, count, qos, SIZE)
                .publish(run.topic, ScriptClient.END, qos);
        run.noteRanges(other.takeUntilEnd());
        run.pass(2);
        run.noteRanges(device.takeUntilEnd());
    }

    private static void window(ScriptRun run, ScriptClient device) throws IOException {
        device.connect().subscribe(run.topic, 1);
        run.client("p3").connect().publishNumbers(run.topic, 50, 1, 0);
        device.awaitMessages(3);
        run.pass(4);
        run.note(device.waiting() + " in flight");
        run.noteMessages(device);
    }

    private static void qos0AtFullWindow(ScriptRun run) throws IOException {
        ScriptClient device = run.client("a5").receiveMaximum(1).connect().subscribe(run.topic, 1);
        ScriptClient publisher = run.another().publish(run.topic, "first", 1);
        Received first = device.receive();
        publisher.publish(run.topic, "1", 0);
        device.awaitMessages(1);
        run.pass(4);
        run.note(device.waiting() + " passed");
        device.acknowledge(first);
        run.noteMessages(device);
    }

    /** How many messages the first connection was sent depends on buffers, so DUP is not compared. */
    private static void takeover(ScriptRun run) throws IOException {
        run.client("a3").persistent().connect().subscribe(run.topic, 1);
        run.client("p3").connect().publishNumbers(run.topic, 100, 1, SIZE).publish(run.topic, ScriptClient.END, 1);
        run.noteRanges(run.client("a3").persistent().connect().takeUntilEnd().stream()
                .map(label -> label.replace(" DUP", ""))
                .toList());
    }

    private static void smallerWindow(ScriptRun run) throws IOException {
        ScriptClient device =
                run.client("a5").persistent().receiveMaximum(3).connect().subscribe(run.topic, 1);
        run.another().publishNumbers(run.topic, 6, 1, 0);
        device.awaitMessages(3);
        device.drop();
        ScriptClient again = run.client("a5").persistent().receiveMaximum(2).connect();
        again.awaitMessages(2);
        run.pass(4);
        run.note(again.waiting() + " in flight");
        run.noteMessages(again);
    }
}
