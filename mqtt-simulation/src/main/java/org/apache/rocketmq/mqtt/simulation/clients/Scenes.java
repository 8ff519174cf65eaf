// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action.Leave.SessionEnd;
import org.apache.rocketmq.mqtt.simulation.clients.Content.Option;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;

/**
 * Draws series of steps with their own clients and topics. The {@link Workload} spreads its steps over all clients, so
 * it rarely brings several to one session or to the gateway that has a fault. Times are in milliseconds.
 */
public final class Scenes {

    public static final int RULE_MILLIS = 2_500;

    private static final int ADDRESSES = 4;
    private static final int STREAM_MESSAGES = 12;
    /** A fault excuses nothing this long after its end. */
    public static final int RECOVERED_MILLIS = 6_500;

    private final RandomGenerator random;
    private final long length;
    private final List<ClientStep> steps = new ArrayList<>();
    private int names;

    /** @param length of the usual load */
    public Scenes(RandomGenerator random, long length) {
        this.length = length;
        this.random = random;
    }

    public List<ClientStep> steps() {
        return List.copyOf(steps);
    }

    /** Adds scenes that need no fault. */
    public void addUsual(long retryInterval) {
        if (oneIn(2)) {
            roamingSubscriber(random.nextLong(length - 3_000));
        }
        if (oneIn(3)) {
            roamingPublisher(random.nextLong(length));
        }
        if (retryInterval < length / 2 || oneIn(50)) {
            long from = random.nextLong(1_000, length / 3);
            deadLink(from, from + random.nextLong(retryInterval, 4 * retryInterval));
        }
    }

    /** Adds a scene for a rule that holds on a healthy system. It lasts {@value #RULE_MILLIS} ms. */
    public void addRule(long from) {
        switch (random.nextInt(6)) {
            case 0 -> writersOfOneTopic(from);
            case 1 -> shortWake(from);
            case 2 -> longList(from);
            case 3 -> answers(from);
            case 4 -> directAndSubscribed(from);
            default -> idleMembers(from);
        }
    }

    private void writersOfOneTopic(long from) {
        String topic = newTopic();
        List<String> scene =
                IntStream.range(0, 8).mapToObj(i -> topic + "/r/" + i).toList();
        add(from, new Action.Subscribe(anywhere(), topic + "/#", 1, List.of()));
        Profile first = anywhere();
        Profile second = anywhere();
        add(from, new Action.Together(List.of(new Action.Connect(first), new Action.Connect(second))));
        for (long time = from + 500; time < from + 1_000; time += 400) {
            Content other =
                    new Content(List.of(scene.get(7), scene.get(5), scene.get(0)), pick(0, 1, 2), Option.RETAIN, 0);
            add(time, new Action.Publish(first, new Content(scene, pick(0, 1, 2), Option.RETAIN, 0)));
            add(time + random.nextInt(-2, 4), oneIn(3) ? new Action.Send(other) : new Action.Publish(second, other));
        }
        add(from + 2_200, new Action.Subscribe(anywhere(), topic + "/#", 1, List.of()));
    }

    private void shortWake(long from) {
        Profile sensor = persistentClient();
        String topic = subscribe(from + 1_000, sensor);
        add(from + 500, new Action.Leave(sensor, End.DISCONNECTED, 1_000, random.nextInt(ADDRESSES)));
        add(from + 800, publish(anywhere(), topic, qos()));
        add(from + 900, publish(sensor, newTopic(), qos()));
    }

    private void longList(long from) {
        String topic = newTopic();
        Profile writer = anywhere();
        Profile reader = new Profile("s" + names++, Protocol.MQTT5, random.nextInt(ADDRESSES), 0, 30, 4, 0, 0);
        add(
                from,
                new Action.Publish(
                        writer,
                        new Content(
                                IntStream.range(0, 45)
                                        .mapToObj(i -> topic + "/r/" + i)
                                        .toList(),
                                1,
                                Option.RETAIN,
                                0)));
        add(from + 1_000, new Action.Subscribe(reader, topic + "/#", 1, List.of(publish(writer, topic, pick(0, 1)))));
    }

    private void answers(long from) {
        String topic = newTopic();
        Profile device = anywhere();
        Profile app = client(oneIn(3) ? random.nextInt(ADDRESSES) : device.home());
        Profile recorder = anywhere();
        int qos = pick(0, 1, 1, 1, 2);
        add(from, new Action.Answer(device, Content.of(topic + "/r/state", qos)));
        add(from, new Action.Subscribe(device, topic + "/r/set", 2, List.of()));
        for (String filter : oneIn(2) ? List.of("/#") : List.of("/+/set", "/+/state")) {
            add(from, new Action.Subscribe(recorder, topic + filter, 2, List.of()));
        }
        Content command = Content.of(topic + "/r/set", qos);
        Action send = oneIn(3) ? new Action.Send(command) : new Action.Publish(app, command);
        for (long time = from + 500; time < from + 2_200; time += 300) {
            add(time, send);
        }
    }

    private void directAndSubscribed(long from) {
        Profile device = anywhere();
        List<String> topics = List.of("a/" + device.name(), "a/p2p/" + device.name());
        Content commands =
                new Content(random.ints(12, 0, 2).mapToObj(topics::get).toList(), qos(), Option.NONE, 0);
        add(from, new Action.Subscribe(device, topics.get(0), 2, List.of(new Action.Send(commands))));
        add(from + 1_000, new Action.Send(commands));
    }

    private void idleMembers(long from) {
        String topic = newTopic() + Message.JOB_FOR_EACH_MEMBER;
        String filter = "$share/s" + names + "/" + topic;
        for (int i = 0; i < 4; i++) {
            add(from, new Action.Subscribe(anywhere(), filter, 1, List.of()));
        }
        Action batch = new Action.Publish(anywhere(), new Content(Collections.nCopies(4, topic), 1, Option.NONE, 0));
        add(from + 1_000, batch);
        add(from + 2_000, batch);
    }

    private Profile anywhere() {
        return client(random.nextInt(ADDRESSES));
    }

    /** @param gateway the one that the fault hits, or {@link Connection#UNKNOWN_GATEWAY} */
    public void addForFault(long from, long to, int gateway) {
        int address = gateway == Connection.UNKNOWN_GATEWAY ? random.nextInt(ADDRESSES) : gateway;
        boolean isLong = to - from > 3_000;
        if (oneIn(isLong && address == gateway ? 2 : 8)) {
            wills(from, address);
        }

        switch (random.nextInt(isLong ? 5 : 15)) {
            case 0 -> publisher(from, to, address);
            case 1 -> subscriber(from, to, address);
            case 2 -> group(from, to, address);
            default -> {}
        }
    }

    /** Each kind of work goes on for as long as a gateway is sick, there and at the others. */
    public void addForSickHost(long from, long to, int gateway) {
        String name = "/s" + names++;
        List<String> topics = List.of("a" + name, "b" + name);
        for (int address : List.of(gateway, otherThan(gateway), otherThan(gateway))) {
            add(from - 2_000, new Action.Subscribe(withWill(address), "+" + name, qos(), List.of()));
        }
        String jobs = newTopic();
        String group = pick("$share/s", "$oshare/s") + names + "/" + jobs;
        Profile founder = client(gateway);
        add(from - 2_500, new Action.Subscribe(founder, group, 1, List.of()));
        add(from - 2_000, new Action.Subscribe(client(otherThan(gateway)), group, 1, List.of()));
        if (oneIn(2)) { // its gateway still holds the group
            add(from - 1_000, new Action.Unsubscribe(founder, group));
        }
        // Forwards, bridges and queues read the last topic.
        List<String> all = List.of(topics.get(0), topics.get(1), jobs, "a/x/0");
        Profile healthy = client(otherThan(gateway));
        Profile sick = client(gateway);
        repeat(from, to, 5_000, () -> new Action.Send(new Content(all, 1, Option.NONE, 0)));
        repeat(from, to, 7_000, () -> publish(healthy, all.get(random.nextInt(all.size())), qos()));
        repeat(from, to, 7_000, () -> publish(sick, all.get(random.nextInt(all.size())), qos()));
        repeat(from, to, 12_000, () -> {
            String topic = newTopic();
            Profile newcomer = withWill(pick(gateway, otherThan(gateway)));
            return new Action.Subscribe(newcomer, topic, 1, List.of(publish(healthy, topic, qos())));
        });
        for (int address : List.of(gateway, otherThan(gateway))) {
            Profile dying = withWill(address);
            add(from - 1_000, new Action.Connect(dying));
            add(
                    from + random.nextInt(address == gateway ? 3_000 : 30_000),
                    new Action.Leave(dying, End.CLOSED, 120_000, 0));
        }
    }

    private void repeat(long from, long to, int meanPause, Supplier<Action> action) {
        for (long time = from - 500; time < to; time += random.nextInt(meanPause / 2, meanPause * 3 / 2)) {
            add(time, action.get());
        }
    }

    private Profile withWill(int address) {
        return new Profile("s" + names++, protocol(), address, oneIn(4) ? 0 : Profile.LASTING, 30, 20, 1, 0);
    }

    /** What a fault has left behind must not hinder later clients. */
    public void addAfterFaults(long lastEnd) {
        if (lastEnd + RECOVERED_MILLIS < length || oneIn(3)) {
            roamingPublisher(lastEnd + RECOVERED_MILLIS);
        }
    }

    /** Several clients vanish together. Others connect again at once, so that their wills wait for no lease. */
    private void wills(long time, int address) {
        End how = pick(End.SILENT, End.SILENT, End.SILENT, End.CLOSED);
        for (int i = random.nextInt(3, 6); i > 0; i--) {
            Profile client = new Profile("s" + names++, protocol(), address, 0, 30, 20, random.nextInt(1, 3), 0);
            add(time - 1_000, new Action.Connect(client));
            add(time - random.nextInt(1, 10), new Action.Leave(client, how, 60_000, 0));
        }
    }

    /** A client publishes throughout a fault of its gateway, also to filters that are new. */
    private void publisher(long from, long to, int address) {
        Profile publisher = client(address);
        Profile subscriber = client(otherThan(address));
        stream(from, to, publisher, subscribe(from, subscriber));
        for (long time : List.of(random.nextLong(from, to + 1), (3 * from + to) / 4)) {
            String topic = newTopic();
            add(time, new Action.Subscribe(subscriber, topic + "/#", 1, List.of(publish(publisher, topic, qos()))));
        }
    }

    private void subscriber(long from, long to, int address) {
        Profile subscriber = client(address);
        stream(from, to, client(random.nextInt(ADDRESSES)), subscribe(from, subscriber));
        if (oneIn(2)) {
            add(random.nextLong(from, to + 1), leave(subscriber, pick(0, 5, 700)));
        }
    }

    /** The gateway of the first member reads the group. An idle group learns of a fault from no failed write. */
    private void group(long from, long to, int address) {
        String topic = newTopic();
        String filter = pick("$share/s", "$oshare/s") + names + "/" + topic;
        int qos = qos();
        add(from - 1_500, new Action.Subscribe(client(address), filter, qos, List.of()));
        add(from - 1_000, new Action.Subscribe(client(otherThan(address)), filter, qos, List.of()));
        Profile publisher = client(random.nextInt(ADDRESSES));
        if (oneIn(2)) {
            stream(from, to, publisher, topic);
        } else {
            add(to + RECOVERED_MILLIS, publish(publisher, topic, qos));
        }
    }

    private void deadLink(long from, long to) {
        Profile subscriber =
                new Profile("s" + names++, protocol(), random.nextInt(ADDRESSES), Profile.LASTING, 120, 4, 0, 0);
        stream(from, to, client(random.nextInt(ADDRESSES)), subscribe(from, subscriber));
        int millis = (int) (to - from);
        add(
                from,
                oneIn(3)
                        ? new Action.Stall(subscriber, Action.Stall.Way.IS_SILENT, millis)
                        : new Action.Leave(subscriber, End.SILENT, millis, random.nextInt(ADDRESSES)));
    }

    /** A session has many short connections, and each must continue with the state that the last one has left. */
    private void roamingSubscriber(long from) {
        Profile subscriber = persistentClient();
        Profile publisher = client(random.nextInt(ADDRESSES));
        String topic = newTopic();
        String secondFilter = oneIn(3) ? topic + "/#" : topic;
        long time = from;
        for (int left = random.nextInt(4, 9); left > 0; left--) {
            if (time == from || oneIn(2)) {
                add(time, new Action.Subscribe(subscriber, pick(topic, secondFilter), pick(0, 0, 1, 1, 2), List.of()));
            }
            time += 200;
            for (int i = pick(0, 0, 1, 3); i > 0; i--) {
                time += 20;
                add(time, publish(publisher, topic, pick(0, 1, 1, 1, 2)));
            }
            time += pick(0, 3, 10, 100);
            int away = pick(0, 0, 2, 400, 400, 400);
            add(time, leave(subscriber, away));
            if (!oneIn(3)) {
                add(time + away / 2, publish(publisher, topic, qos()));
            }
            time += away + pick(20, 300, 300);
        }
    }

    /** A client loses its connections before the answers come. Another one uses the topic until it sends again. */
    private void roamingPublisher(long from) {
        Profile publisher = persistentClient();
        Profile other = Profile.of("s" + names++, Protocol.MQTT5, random.nextInt(ADDRESSES), 0);
        String topic = newTopic();
        Content content = new Content(List.of(topic), pick(1, 2, 2), pick(Option.NONE, Option.RETAIN), 0);
        add(from - 200, new Action.Connect(publisher));
        long time = from;
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            add(time, new Action.Publish(publisher, content));
            add(time + pick(0, 1, 4), leave(publisher, pick(0, 200, 200)));
            add(time + 100, new Action.Publish(other, content));
            add(time + 500, new Action.Subscribe(other, topic, 1, List.of(new Action.Unsubscribe(other, topic))));
            time += 1_300;
        }
    }

    private Profile persistentClient() {
        return Profile.of("s" + names++, protocol(), random.nextInt(ADDRESSES), Profile.LASTING);
    }

    /** Returns the topic of a subscription that begins well before the time. */
    private String subscribe(long time, Profile subscriber) {
        String topic = newTopic();
        add(time - 1_000, new Action.Subscribe(subscriber, topic, qos(), List.of()));
        return topic;
    }

    /** Single messages from just before a time span until just after it. */
    private void stream(long from, long to, Profile publisher, String topic) {
        Action publish = publish(publisher, topic, pick(0, 1, 1, 1, 1, 2, 2));
        add(from - 500, publish);
        random.longs(STREAM_MESSAGES, from - 50, to + 200).forEach(time -> add(time, publish));
    }

    private Action leave(Profile client, int awayMillis) {
        End how = pick(End.DISCONNECTED, End.DISCONNECTED, End.CLOSED, End.SILENT, End.SILENT);
        boolean endsSession = how == End.DISCONNECTED && client.isMqtt5() && client.isPersistent() && oneIn(2);
        return new Action.Leave(
                client,
                how,
                awayMillis,
                random.nextInt(ADDRESSES),
                endsSession ? SessionEnd.EXPIRY_ZERO : SessionEnd.NONE,
                false);
    }

    private static Action publish(Profile client, String topic, int qos) {
        return new Action.Publish(client, Content.of(topic, qos));
    }

    private Profile client(int address) {
        return new Profile("s" + names++, protocol(), address, oneIn(5) ? 0 : Profile.LASTING, 30, 20, 0, 0);
    }

    private int otherThan(int address) {
        return (address + random.nextInt(1, ADDRESSES)) % ADDRESSES;
    }

    private String newTopic() {
        return pick("a/s", "b/s") + names++;
    }

    private Protocol protocol() {
        return pick(Protocol.MQTT3, Protocol.MQTT5);
    }

    private int qos() {
        return pick(1, 1, 2);
    }

    private void add(long time, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(Math.max(0, time)), action));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
