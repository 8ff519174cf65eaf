// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.clients.Action.Leave.SessionEnd;
import org.apache.rocketmq.mqtt.simulation.clients.Content.Option;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Profile.Protocol;

/**
 * Draws the clients of a run and their steps. Each run uses only some of the features, so that these meet each other
 * and the faults often although the load is small.
 */
public final class Workload {
    private static final List<String> TOPICS = List.of("a/x/0", "a/x/1", "a/y/0", "a/y/1", "b/x/0", "b/x/1");
    private static final List<String> FILTERS = List.of(
            "a/x/0", "a/x/1", "a/y/0", "b/x/0", "a/x/+", "a/+/1", "a/y/#", "a/#", "b/#", "+/x/0", "#", "a/will/+");
    /** On both sides of the server's time-outs. */
    private static final List<Integer> MILLIS = List.of(0, 2, 20, 150, 700, 1_500, 3_000, 6_000, 12_000, 22_000);
    /** Readers of idle queues close after ten sweeps. */
    private static final int QUIET_MILLIS = 345_000;

    private final RandomGenerator random;
    private final Slashes slashes;
    private final List<Profile> devices = new ArrayList<>();
    private final List<Action.Subscribe> subscriptions = new ArrayList<>();
    /** Clients of groups, queues and replays. They have one filter, because MQTT 3.1.1 does not tell deliveries apart. */
    private final List<Action.Subscribe> members = new ArrayList<>();

    private final List<Supplier<Action>> features = new ArrayList<>();
    private int newNames;

    public Workload(RandomGenerator random, Slashes slashes) {
        this.random = random;
        this.slashes = slashes;
        int count = random.nextInt(4, 7);
        for (int i = 0; i < count; i++) {
            devices.add(profile("d" + i, i));
        }
        features.addAll(List.of(this::publish, this::publish, this::publish));
        List<Supplier<Action>> optional = List.of(
                this::burst,
                this::subscribe,
                this::unsubscribe,
                this::newFilter,
                this::pipeline,
                this::leave,
                this::leaveDuringBurst,
                this::stall,
                this::retain,
                this::expire,
                this::address,
                this::send,
                this::change,
                this::returnWithPackets,
                this::delay);
        optional.stream().filter(feature -> random.nextBoolean()).forEach(features::add);
        if (oneIn(3)) {
            addGroup();
        }
        if (oneIn(4)) {
            addQueue();
        }
        if (oneIn(6)) {
            members.add(new Action.Subscribe(
                    profile("r0", random.nextInt(4)),
                    "$s/earliest/" + slashes.ofReplay(pick(List.of("a/x/+", "a/y/#", "b/#"))),
                    random.nextInt(1, 3),
                    List.of()));
        }
    }
    /** The usual load. Now and then a few more steps follow after minutes of silence. */
    public List<ClientStep> steps(Duration length) {
        List<ClientStep> steps = new ArrayList<>();
        for (Profile device : devices) {
            steps.add(step(0, 200, new Action.Connect(device)));
            steps.add(step(200, 1_000, subscribe()));
        }
        members.forEach(member -> steps.add(step(0, oneIn(4) ? length.toMillis() : 1_000, member)));
        for (long i = 0; i < length.toSeconds(); i++) {
            steps.add(step(1_000, length.toMillis(), pick(features).get()));
        }
        if (oneIn(50)) {
            long from = length.toMillis() + QUIET_MILLIS;
            for (int i = 0; i < 12; i++) {
                steps.add(step(from - 60_000, from, pick(features).get()));
            }
        }
        steps.sort(Comparator.comparing(ClientStep::at));
        return steps;
    }
    /** Steps for one fault: messages that are on their way when it begins and ends, and a new filter in between. */
    public List<ClientStep> during(Duration from, Duration to) {
        long begin = from.toMillis();
        long end = to.toMillis();
        return List.of(
                step(begin - pick(List.of(3, 10, 50, 500)), begin, burst()),
                step(begin, begin + 500, pick(features).get()),
                step(begin, end, newFilter()),
                step(end - 20, end + 200, pick(features).get()));
    }

    /** Commands of a service around one fault. A reader that takes over then finds some before and behind its checkpoint. */
    public List<ClientStep> commandsDuring(Duration from, Duration to) {
        long begin = from.toMillis();
        return List.of(step(begin - 2_000, begin, commands()), step(begin, to.toMillis(), commands()));
    }

    private Action commands() {
        return slashes.send(new Content(topics(3), random.nextInt(1, 3), Option.NONE, 0));
    }

    /** For the subscribers of the {@link #steps} that were drawn before. */
    public Interruptions interruptions(RandomGenerator stream) {
        return new Interruptions(
                stream,
                devices,
                Stream.concat(subscriptions.stream(), members.stream())
                        .map(Action.Subscribe::client)
                        .toList());
    }

    private Profile profile(String name, int home) {
        boolean mqtt5 = random.nextBoolean();
        int lasting = mqtt5 && oneIn(6) ? 8 : Profile.LASTING;
        int willQos = random.nextInt(3);
        return new Profile(
                name,
                mqtt5 ? Protocol.MQTT5 : Protocol.MQTT3,
                home,
                oneIn(3) ? 0 : lasting,
                pick(List.of(4, 10, 30)),
                pick(List.of(1, 4, 100)),
                willQos,
                mqtt5 && willQos > 0 ? pick(List.of(0, 0, 2, 10)) : 0,
                willQos > 0 && oneIn(3));
    }

    private void addGroup() {
        String filter = (oneIn(3) ? "$oshare/g/" : "$share/g/") + slashes.of(pick(List.of("a/#", "a/x/+", "+/x/0")));
        int qos = random.nextInt(1, 3);
        for (int i = random.nextInt(3); i >= 0; i--) {
            members.add(new Action.Subscribe(profile("w" + i, random.nextInt(4)), filter, qos, List.of()));
        }
    }

    private void addQueue() {
        String topics = pick(List.of("a/#", "a/x/+", "+/x/0"));
        String filter = (topics.equals("a/x/+") ? "$share/linked/" : "$share/q/") + topics;
        List<Action> then = List.of(new Action.Publish(pick(devices), Content.of("a/x/0", 1)));
        for (int i = random.nextInt(2); i >= 0; i--) {
            Profile service = Profile.of("q" + i, Protocol.AMQP, random.nextInt(3), 0);
            members.add(new Action.Subscribe(service, filter, 1, then));
            features.add(() ->
                    new Action.Publish(service, new Content(topics(random.nextInt(1, 4)), 1, Option.NONE, 0)));
        }
        features.add(() -> new Action.Publish(
                pick(devices), new Content(List.of("a/x/0"), qos(), pick(List.of(Option.REJECT, Option.REQUEUE)), 0)));
    }

    private Action publish() {
        return new Action.Publish(pick(devices), Content.of(slashes.of(pick(TOPICS)), qos()));
    }

    private Action burst() {
        return burstOf(pick(devices));
    }

    private Action burstOf(Profile device) {
        boolean large = oneIn(25);
        return new Action.Publish(
                device,
                new Content(
                        topics(oneIn(25) && !large ? 40 : random.nextInt(2, 6)),
                        qos(),
                        large ? Option.PADDING : Option.NONE,
                        large ? 40_000 : 0));
    }

    private Action subscribe() {
        return subscribeOf(pick(devices));
    }

    private Action subscribeOf(Profile device) {
        Action.Subscribe subscribe = new Action.Subscribe(device, slashes.of(pick(FILTERS)), qos(), List.of());
        subscriptions.add(subscribe);
        return subscribe;
    }

    private Action unsubscribe() {
        if (subscriptions.isEmpty() || random.nextBoolean()) {
            return subscribe();
        }
        Action.Subscribe earlier = pick(subscriptions);
        return new Action.Unsubscribe(earlier.client(), earlier.filter());
    }

    private Action change() {
        Action.Subscribe earlier = pick(subscriptions);
        Action change = new Action.Subscribe(earlier.client(), earlier.filter(), qos(), List.of());
        return oneIn(3)
                ? change
                : new Action.Together(List.of(burstOf(oneIn(3) ? pick(devices) : earlier.client()), change));
    }

    /** A filter that has no route yet, and messages from several gateways as soon as it is granted. */
    private Action newFilter() {
        String prefix = slashes.of(pick(List.of("a/n", "b/n"))) + newNames++;
        List<Action> then = new ArrayList<>();
        for (Profile device : devices.subList(0, 3)) {
            then.add(new Action.Publish(device, Content.of(prefix + "/0", oneIn(4) ? 2 : 1)));
        }
        if (oneIn(3)) {
            then.add(slashes.send(Content.of(prefix + "/0", 1)));
        }
        return new Action.Subscribe(
                pick(devices), prefix + pick(List.of("/+", "/#", "/0")), random.nextInt(1, 3), then);
    }

    private Action pipeline() {
        return pipelineOf(pick(devices));
    }

    private Action pipelineOf(Profile device) {
        String prefix = slashes.of("a/n") + newNames++;
        String filter = prefix + pick(List.of("/+", "/0"));
        List<String> topic = List.of(prefix + "/0");
        Supplier<Action> publish = () -> new Action.Publish(device, new Content(topic, qos(), Option.NONE, 0));
        List<Action> all = new ArrayList<>(List.of(
                oneIn(3) ? new Action.Publish(device, new Content(topic, 1, Option.RETAIN, 0)) : publish.get(),
                new Action.Subscribe(device, filter, qos(), List.of()),
                publish.get(),
                oneIn(3)
                        ? new Action.Subscribe(device, filter, qos(), List.of())
                        : new Action.Unsubscribe(device, filter),
                publish.get()));
        all.removeIf(action -> oneIn(4));
        return new Action.Together(all);
    }

    private Action returnWithPackets() {
        Profile device = pick(devices);
        Action packets = switch (random.nextInt(3)) {
            case 0 -> pipelineOf(device);
            case 1 -> burstOf(device);
            default -> subscribeOf(device);
        };
        return new Action.Together(
                oneIn(3)
                        ? List.of(
                                leaveOf(device),
                                packets,
                                new Action.Leave(device, End.DISCONNECTED, pick(List.of(1_500, 6_000)), 1))
                        : List.of(leaveOf(device), packets));
    }

    private Action leave() {
        return leaveOf(anyClient());
    }

    private Action leaveOf(Profile client) {
        End how = pick(List.of(End.DISCONNECTED, End.CLOSED, End.SILENT, client.isMqtt() ? End.REPLACED : End.CLOSED));
        SessionEnd sessionEnd = SessionEnd.NONE;
        if (client.isPersistent() && client.isMqtt5() && how == End.DISCONNECTED && oneIn(3)) {
            sessionEnd = SessionEnd.EXPIRY_ZERO;
        } else if (client.isPersistent() && oneIn(7)) {
            sessionEnd = SessionEnd.CLEAN_START;
        }
        return new Action.Leave(
                client,
                how,
                how == End.REPLACED ? 0 : pick(MILLIS),
                random.nextInt(4),
                sessionEnd,
                client.isMqtt() && random.nextBoolean());
    }

    private Action leaveDuringBurst() {
        Profile device = pick(devices);
        return new Action.Together(List.of(burstOf(device), leaveOf(random.nextBoolean() ? device : anyClient())));
    }

    private Action stall() {
        return new Action.Together(List.of(
                new Action.Stall(anyClient(), pick(List.of(Action.Stall.Way.values())), pick(MILLIS)), burst()));
    }

    private Action retain() {
        Content content =
                new Content(topics(1), random.nextInt(1, 3), oneIn(5) ? Option.CLEAR_RETAINED : Option.RETAIN, 0);
        Action publish = oneIn(3) ? slashes.send(content) : new Action.Publish(pick(devices), content);
        return oneIn(3) ? new Action.Together(List.of(publish, subscribe())) : publish;
    }

    private Action expire() {
        Profile device = pick(devices);
        return device.isMqtt5()
                ? new Action.Publish(device, new Content(topics(1), qos(), Option.EXPIRY, pick(List.of(1, 4, 15))))
                : publish();
    }

    private Action delay() {
        return new Action.Publish(
                pick(devices),
                new Content(topics(random.nextInt(1, 3)), random.nextInt(1, 3), Option.DELAY, pick(List.of(1, 3, 12))));
    }

    private Action address() {
        Profile sender = pick(devices);
        boolean service = random.nextBoolean();
        Option option = (service || sender.isMqtt5()) && random.nextBoolean() ? Option.RECEIPT : Option.NONE;
        Content content = new Content(
                List.of(slashes.ofPrivate("a/p2p/")
                        + (oneIn(4) ? "unknown" : pick(devices).name())),
                1,
                option,
                0);
        return service ? new Action.Send(content) : new Action.Publish(sender, content);
    }

    private Action send() {
        return slashes.send(new Content(topics(random.nextInt(1, oneIn(2) ? 4 : 16)), qos(), Option.NONE, 0));
    }

    private Profile anyClient() {
        return !members.isEmpty() && oneIn(3) ? pick(members).client() : pick(devices);
    }

    private List<String> topics(int count) {
        return IntStream.range(0, count).mapToObj(i -> slashes.of(pick(TOPICS))).toList();
    }

    private int qos() {
        return pick(List.of(0, 1, 1, 1, 2, 2));
    }

    private ClientStep step(long fromMillis, long toMillis, Action action) {
        return new ClientStep(
                Duration.ofMillis(Math.max(0, random.nextLong(fromMillis, Math.max(fromMillis, toMillis) + 1))),
                action);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
