// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import static org.apache.rocketmq.mqtt.common.compare.Situation.same;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.compare.ScriptClient.Received;
import org.awaitility.Awaitility;

/** Keep-alive, expiry and delayed wills. What must end gets a second, and what must stay gets an hour. */
final class TimeSituations {

    private static final int HOUR = ActionPackets.HOUR;

    /** Both servers may be a second late, and mosquitto rounds. */
    private static final int AFTER_A_SECOND = 4;

    static final List<Situation> ALL = List.of(
            same("silent-client", run -> silentClient(run, "a3"), "closed; will; session present"),
            new Situation(
                    "keep-alive-disconnect",
                    run -> silentClient(run, "a5"),
                    "DISCONNECT 8d; will; session present",
                    "closed; will; session present"),
            same("packets-keep-alive", TimeSituations::packetsKeepAlive, "[]"),
            same("stored-message-expires", run -> storedMessageExpires(run, "a5"), "[hour, never]"),
            same("message-expires-for-mqtt3", run -> storedMessageExpires(run, "a3"), "[hour, never]"),
            new Situation("message-expires-behind-window", TimeSituations::expiresBehindWindow, "[hour]", "[]"),
            new Situation("message-expires-in-flight", TimeSituations::expiresInFlight, "[second DUP]", "[]"),
            same("retained-message-expires", TimeSituations::retainedExpires, "hour; shortened; []"),
            same("session-expires", run -> sessionExpires(run, 1, -1), "new session; []"),
            same("disconnect-shortens-session", run -> sessionExpires(run, HOUR, 1), "new session; []"),
            same("disconnect-extends-session", run -> sessionExpires(run, 1, HOUR), "session present; [kept]"),
            same("connected-session-stays", TimeSituations::connectedSessionStays, "[]"),
            same("will-waits", run -> delayedWill(run, HOUR, HOUR), "[]"),
            same("will-after-delay", run -> delayedWill(run, 1, HOUR), "[will]"),
            same("will-at-session-expiry", run -> delayedWill(run, HOUR, 1), "[will]"),
            new Situation("will-without-session", run -> delayedWill(run, HOUR, 0), "[will]", "[]"),
            same("return-cancels-will", TimeSituations::returnCancelsWill, "[]"),
            new Situation("will-at-clean-start", TimeSituations::willAtCleanStart, "[will]", "[]"));

    private TimeSituations() {}

    private static void silentClient(ScriptRun run, String name) throws IOException {
        ScriptClient watcher = run.another().subscribe(run.topic, 1);
        run.note(run.client(name)
                .persistent()
                .keepAlive(1)
                .will(run.topic, 0)
                .connect()
                .awaitClose());
        run.note(watcher.take().label());
        run.note(run.client(name).persistent().connect().answer());
    }

    /** Three clients outlive a silent one that has connected after them. */
    private static void packetsKeepAlive(ScriptRun run) throws IOException {
        ScriptClient watcher = run.another().subscribe(run.topic, 1);
        ScriptClient pings = run.client("a3").keepAlive(5).will(run.topic, 0).connect();
        ScriptClient publishes =
                run.client("b5").keepAlive(5).will(run.topic, 0).connect();
        ScriptClient without = run.client("c3").keepAlive(0).will(run.topic, 0).connect();
        run.client("d3").keepAlive(6).will(run.topic, 0).connect();
        Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
            pings.ping();
            publishes.publish(run.topic + "/state", "on", 0);
            return watcher.waiting() > 0;
        });
        watcher.take();
        for (ScriptClient alive : List.of(pings, publishes, without)) {
            alive.ping().disconnect();
        }
        run.noteMessages(watcher);
    }

    private static void storedMessageExpires(ScriptRun run, String name) throws IOException {
        run.client(name).persistent().connect().subscribe(run.topic, 1).disconnect();
        run.another()
                .publish(run.topic, "hour", 1, false, HOUR)
                .publish(run.topic, "second", 1, false, 1)
                .publish(run.topic, "never", 1);
        run.pass(AFTER_A_SECOND);
        run.noteMessages(run.client(name).persistent().connect());
    }

    private static void expiresBehindWindow(ScriptRun run) throws IOException {
        ScriptClient device = run.client("a5").receiveMaximum(1).connect().subscribe(run.topic, 1);
        run.another()
                .publish(run.topic, "first", 1)
                .publish(run.topic, "second", 1, false, 1)
                .publish(run.topic, "hour", 1, false, HOUR);
        run.pass(AFTER_A_SECOND);
        device.take();
        run.noteMessages(device);
    }

    private static void expiresInFlight(ScriptRun run) throws IOException {
        ScriptClient device = run.client("a5").persistent().connect().subscribe(run.topic, 1);
        run.another().publish(run.topic, "second", 1, false, 8);
        device.receive();
        device.drop();
        run.pass(10);
        run.noteMessages(run.client("a5").persistent().connect());
    }

    private static void retainedExpires(ScriptRun run) throws IOException {
        ScriptClient publisher = run.another()
                .publish(run.topic + "/a", "second", 1, true, 1)
                .publish(run.topic + "/b", "hour", 1, true, HOUR);
        run.pass(AFTER_A_SECOND);
        ScriptClient device = run.another().subscribe(run.topic + "/#", 1);
        Received message = device.take();
        int left = Integer.parseInt(
                message.properties().getOrDefault(0x02, List.of("0")).get(0));
        run.note(message.label());
        run.note(left > HOUR / 2 && left < HOUR ? "shortened" : "expiry " + left); // [MQTT5-3.3.2-6]
        run.noteMessages(device);
        publisher.publish(run.topic + "/b", "", 1, true, 0);
    }

    /** @param atDisconnect negative for an end without DISCONNECT */
    private static void sessionExpires(ScriptRun run, int atConnect, int atDisconnect) throws IOException {
        ScriptClient device = run.client("a5").expiresAfter(atConnect).connect().subscribe(run.topic, 1);
        if (atDisconnect < 0) {
            device.drop();
        } else {
            device.disconnect(atDisconnect);
        }
        run.another().publish(run.topic, "kept", 1);
        run.pass(AFTER_A_SECOND);
        ScriptClient again = run.client("a5").persistent().connect();
        run.note(again.answer());
        run.noteMessages(again.subscribe(run.topic, 1));
    }

    private static void connectedSessionStays(ScriptRun run) throws IOException {
        run.client("a5").expiresAfter(1).connect().drop();
        ScriptClient device = run.client("a5").expiresAfter(1).connect().subscribe(run.topic, 1);
        run.pass(AFTER_A_SECOND);
        run.noteMessages(device);
    }

    private static void delayedWill(ScriptRun run, int delay, int sessionExpiry) throws IOException {
        ScriptClient watcher = run.another().subscribe(run.topic, 1);
        run.client("a5")
                .expiresAfter(sessionExpiry)
                .will(run.topic, delay)
                .connect()
                .drop();
        run.pass(AFTER_A_SECOND);
        run.noteMessages(watcher);
    }

    private static void returnCancelsWill(ScriptRun run) throws IOException {
        ScriptClient watcher = run.another().subscribe(run.topic, 1);
        run.client("a5").persistent().will(run.topic, 8).connect().drop();
        run.client("a5").persistent().connect().disconnect();
        run.pass(10);
        run.noteMessages(watcher);
    }

    private static void willAtCleanStart(ScriptRun run) throws IOException {
        ScriptClient watcher = run.another().subscribe(run.topic, 1);
        run.client("a5").persistent().will(run.topic, HOUR).connect().drop();
        run.client("a5").connect();
        run.pass(AFTER_A_SECOND);
        run.noteMessages(watcher);
    }
}
