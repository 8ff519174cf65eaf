// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.jspecify.annotations.Nullable;

/** Random commands with few different values, so that they affect each other. The same seed gives the same commands. */
public final class Samples {

    static final OpenConnections.Opened OPENED = new OpenConnections.Opened(
            new ClientId("c"),
            7,
            "n",
            new ClientEvent.Connection("u", "::1", 65_535, "5.0", 65_535, true, 0xFFFFFFFFL, 9));

    /** A node with these features can always join after the sample commands. */
    public static final Set<String> FEATURES = Set.of("SENT_AHEAD", "OTHER");

    private static final List<String> LEVELS = List.of("a", "b", "a-b", "", "é");

    private final Random random;
    private final boolean isMqtt5;

    public Samples(long seed) {
        this(seed, true);
    }

    /** @param isMqtt5 false for the commands of gateways that do not know MQTT 5.0 */
    public Samples(long seed, boolean isMqtt5) {
        random = new Random(seed);
        this.isMqtt5 = isMqtt5;
    }

    public Command command() {
        return switch (random.nextInt(isMqtt5 ? 23 : 20)) {
            case 0, 1, 2 ->
                !isMqtt5 || random.nextInt(3) == 0
                        ? claim(random.nextBoolean() ? plainWill() : null, null)
                        : claim(random.nextBoolean() ? will() : null, expirySeconds());
            case 3, 4 -> new Command.WriteSession(claim(), changes());
            case 5 ->
                isMqtt5
                        ? new Command.Subscribe(claim(), changes(), List.of(filter()))
                        : new Command.WriteSession(claim(), changes());
            case 6 ->
                random.nextBoolean()
                        ? new Command.ReleaseSession(claim(), changes())
                        : new Command.EndSession(node(), claim(), changes());
            case 7 -> new Command.WillPublished(claim());
            case 8 -> new Command.PutRetained(plainMessage());
            case 9 -> retain();
            case 10 ->
                random.nextBoolean()
                        ? new Command.SaveBookmarks(bookmarks())
                        : new Command.SaveOfDuty(node(), random.nextInt(3), "duty-" + random.nextInt(3), bookmarks());
            case 11 -> new Command.AddRoutes(node(), List.of(filter(), filter()));
            case 12 -> new Command.RemoveRoutes(node(), List.of(filter()));
            case 13 ->
                new Command.JoinNode(
                        node(),
                        random.nextInt(3),
                        random.nextBoolean() ? "h:1" : "",
                        random.nextBoolean() ? "h:1" : null,
                        isMqtt5 && random.nextBoolean() ? FEATURES : Set.of());
            case 14 -> new Command.RenewNode(node(), random.nextInt(3));
            case 15 -> new Command.LeaveNode(node(), random.nextInt(3));
            case 16 -> new Command.TakeDuty(node(), random.nextInt(3), "duty-" + random.nextInt(3));
            case 17 -> new Command.ReleaseDuty(node(), random.nextInt(3), "duty-" + random.nextInt(3));
            case 18 -> new Command.SaveBookmarksIf(bookmarks(), bookmarks());
            case 20, 21, 22 -> timed();
            default ->
                random.nextBoolean()
                        ? new Command.ExpireNodes(random.nextInt(100_000))
                        : new Command.ExpireSessions(random.nextInt(100_000), 1 + random.nextInt(3));
        };
    }

    /** One of each command of a planned restart. */
    public List<Command> transits() {
        Payload seal = Payload.ofUtf8("seal");
        return List.of(
                new Command.OvertakeSession(claim(will(), expirySeconds())),
                new Command.ClaimForOperator(claim(null, expirySeconds())),
                new Command.ParkSession(claim(), changes(), seal, 60_000),
                new Command.UnparkSession(node(), claim(), seal, 7),
                new Command.AbandonUnpark(node(), client(), 7),
                new Command.DelayWill(claim(), 30_000),
                new Command.WriteAccess(
                        "user", List.of(new AccessStore.Edit("a", "hash"), new AccessStore.Edit("b", null, 3))),
                new Command.SetQuota("*", QuotaKind.TOPICS, null),
                new Command.ShareRates(
                        "n", List.of(new Quotas.Demand(new Tenant("acme"), QuotaKind.BYTE_RATE, 1, 2, 3, 4))),
                new Command.RemoveTenant("n", new Tenant("acme"), new Result.Remaining(3, Payload.of(new byte[] {1}))),
                new Command.SetQuota("é", QuotaKind.GROUPS, Quotas.UNLIMITED),
                new Command.Reserve(QuotaKind.GROUPS, "$share/g/t", new ClientId("c"), true),
                new Command.SummarizeRoutes("dev"),
                new Command.Divide(2, 5, true, 77),
                new Command.CopyRetained(new LeavingRetained(
                        new Message(new TopicName("t"), Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, true, null)
                                .withRevision(9),
                        5,
                        3,
                        1)),
                new Command.DropRetained(new TopicName("t"), new Result.Copied(2, 9)),
                new Command.DiscardSession(new ClientId("c"), Long.MAX_VALUE, new Result.Copied(2, 0)),
                new Command.ForgetAwaited(),
                new Command.JoinGroup(new Command.JoinNode("n", 5, "h:1", "", Set.of("FLEETS")), 127, -1),
                new Command.LocateSession(new ClientId("c")),
                new Command.CopySession(
                        new ClientId("c"), 7, new AbsentSession(5, 3, 1_000, -1, null, SessionState.EMPTY)),
                new Command.DropSession(new ClientId("c"), 5, new Result.Copied(2, 9)),
                new Command.SettleSession(new ClientId("c"), 7, 9),
                new Command.HoldTaken(new Claim(new ClientId("c"), 9), List.of()),
                new Command.ForgetTaken(new Claim(new ClientId("c"), 9)),
                new Command.PassWill("n", new Claim(new ClientId("c"), 7)),
                new Command.AddConnections(List.of(OPENED)),
                new Command.RemoveConnections(List.of(7L, 1L << 52)),
                new Command.TakeEndedConnections(),
                new Command.DiscardWill(new Claim(new ClientId("c"), 7)),
                new Command.ChangeAbsentSession(
                        new Claim(new ClientId("c"), 7),
                        new QueueName("$carried"),
                        new StartPoint(Map.of("#run", 5L)),
                        List.of(new SessionChange.Moved(new QueueName("q"), "b", 9))),
                new Command.SetClockLag(-5),
                new Command.RefuseGrowth(),
                new Command.AddFeatures("n", 5, Set.of("FORMAT_7")),
                new Command.Restored(7),
                new Command.LimitRetained(FilterLimits.ofAges(List.of("a/b:none", "é/#:7d"))),
                new Command.ExpireRetained(),
                new Command.WriteProgress(List.of(new Command.WriteSession(
                        new Claim(new ClientId("c"), 7), List.of(new SessionChange.Completed(8))))),
                new Command.EndReplay("$stream/s/t", new ClientId("c")),
                new Command.ParkStep(new Command.ParkSession(claim(), List.of(), seal, 9_000), true, false));
    }

    private Command timed() {
        String name = "duty-" + random.nextInt(3);
        String id = "id-" + random.nextInt(20);
        return switch (random.nextInt(5)) {
            case 0 -> new Command.CancelTimed(name, id);
            case 1 -> new Command.BeginTimed(node(), random.nextInt(3), name, List.of(id));
            case 2 -> new Command.FinishTimed(name, id);
            default -> new Command.AddTimed(name, timedEntry(id), new Timetable.Quota(9, 3));
        };
    }

    Timetable.Entry timedEntry(String id) {
        return new Timetable.Entry(
                id, "key", client().value(), random.nextInt(100_000), message(), random.nextBoolean());
    }

    private Command.ClaimSession claim(@Nullable Will will, @Nullable Long expirySeconds) {
        return new Command.ClaimSession(
                client(),
                node(),
                random.nextBoolean(),
                will,
                random.nextBoolean()
                        ? Map.of(new QueueName("q"), new StartPoint(Map.of("b", random.nextLong(100))))
                        : Map.of(),
                expirySeconds);
    }

    /** How long a session is kept: not at all, for some seconds, or for the longest time. */
    public long expirySeconds() {
        return random.nextInt(4) == 0 ? ClaimRequest.LONGEST : random.nextInt(3) * 10L;
    }

    private Command.Retain retain() {
        long atMillis = random.nextInt(1000);
        Origin origin = switch (random.nextInt(3)) {
            case 0 -> new Origin.Published(claim());
            case 1 -> new Origin.OfWill(claim(), 0, false);
            default -> new Origin.Backend(atMillis);
        };
        return new Command.Retain(node(), message(), atMillis, origin, random.nextBoolean());
    }

    public SessionChange change() {
        return switch (random.nextInt(isMqtt5 ? 13 : 8)) {
            case 0 ->
                new SessionChange.Subscribed(
                        filter(),
                        Qos.of(random.nextInt(3)),
                        queue(),
                        new StartPoint(Map.of("b0", 1L, "b1", 2L)),
                        !isMqtt5 || random.nextBoolean()
                                ? SubscriptionOptions.NONE
                                : new SubscriptionOptions(random.nextBoolean(), true, random.nextInt(300)));
            case 1 -> new SessionChange.Unsubscribed(filter(), queue());
            case 2 -> new SessionChange.Moved(queue(), "b" + random.nextInt(3), random.nextInt(1000));
            case 3 -> new SessionChange.Sent(delivery());
            case 4 -> new SessionChange.Released(packetId());
            case 5 -> new SessionChange.Completed(packetId());
            case 6 -> new SessionChange.Received(packetId(), "key-" + random.nextInt(9));
            case 7 -> new SessionChange.Forgotten(packetId());
            case 8 -> new SessionChange.ExpiresAfter(expirySeconds());
            case 9 ->
                new SessionChange.SentAhead(
                        queue(),
                        "b" + random.nextInt(3),
                        random.longs(random.nextInt(4), 0, 2_000)
                                .sorted()
                                .boxed()
                                .toList());
            case 10 -> new SessionChange.ReachedOffset(queue(), "b" + random.nextInt(3), random.nextInt(1000));
            case 11 ->
                new SessionChange.SawEntry(
                        queue(),
                        "b" + random.nextInt(3),
                        new KnownEntry(random.nextInt(2), random.nextInt(9), random.nextInt(1000)));
            default -> new SessionChange.Taken(delivery(), client(), 1 + random.nextInt(100), packetId());
        };
    }

    public List<SessionChange> changes() {
        List<SessionChange> changes = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            changes.add(change());
        }
        return changes;
    }

    public ClientId client() {
        return new ClientId("client-" + random.nextInt(6));
    }

    public String node() {
        return "node-" + random.nextInt(3);
    }

    /** A claim that may exist in the state or not. */
    public Claim claim() {
        return new Claim(client(), 1 + random.nextInt(100));
    }

    public TopicFilter filter() {
        String topic = topicText();
        return new TopicFilter(
                switch (random.nextInt(4)) {
                    case 0 -> topic + "/#";
                    case 1 -> "+/" + topic;
                    case 2 -> "#";
                    default -> topic;
                });
    }

    public Message message() {
        Message plain = plainMessage();
        return !isMqtt5 || random.nextBoolean() ? plain : plain.with(properties(random.nextInt(3) * 5_000L));
    }

    /** @param expiresAtMillis 0: never */
    private PublishProperties properties(long expiresAtMillis) {
        return new PublishProperties(
                random.nextBoolean(),
                expiresAtMillis,
                random.nextBoolean() ? "text/é" : null,
                random.nextBoolean() ? new TopicName("answer") : null,
                random.nextBoolean() ? payload() : null,
                random.nextBoolean() ? List.of(new UserProperty("a", "1"), new UserProperty("a", "")) : List.of());
    }

    /** A message of an MQTT 3.1.1 client. */
    private Message plainMessage() {
        return new Message(
                new TopicName(topicText()),
                payload(),
                Qos.of(random.nextInt(3)),
                true,
                random.nextBoolean() ? client() : null);
    }

    public Will will() {
        Will plain = plainWill();
        return random.nextBoolean()
                ? plain
                : new Will(
                        plain.topic(),
                        plain.payload(),
                        plain.qos(),
                        plain.retain(),
                        random.nextInt(4) * 5L,
                        random.nextBoolean() ? Will.NEVER : random.nextInt(9),
                        properties(0));
    }

    /** A will of an MQTT 3.1.1 client. */
    private Will plainWill() {
        return new Will(new TopicName(topicText()), payload(), Qos.of(random.nextInt(3)), random.nextBoolean());
    }

    private Map<String, Long> bookmarks() {
        Map<String, Long> bookmarks = new HashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            bookmarks.put("mark-" + random.nextInt(9), (long) random.nextInt(10) - 3);
        }
        return bookmarks;
    }

    private Delivery delivery() {
        Delivery.Source source = random.nextBoolean()
                ? new Delivery.Queued(
                        queue(), "b" + random.nextInt(3), random.nextInt(-64, 99), random.nextLong() >>> 1)
                : new Delivery.Held(message());
        return new Delivery(packetId(), Qos.of(1 + random.nextInt(2)), random.nextBoolean(), source);
    }

    private Payload payload() {
        byte[] bytes = new byte[random.nextInt(3) * 50];
        random.nextBytes(bytes);
        return Payload.of(bytes);
    }

    private QueueName queue() {
        return new QueueName("queue-" + random.nextInt(4));
    }

    private int packetId() {
        return 1 + random.nextInt(5);
    }

    /** All topics that samples can have. */
    public static List<String> topics() {
        List<String> topics = new ArrayList<>(LEVELS.subList(0, 3));
        for (int from = 0, level = 1; level < 4; level++) {
            int to = topics.size();
            for (; from < to; from++) {
                for (String below : LEVELS) {
                    topics.add(topics.get(from) + "/" + below);
                }
            }
        }
        return topics;
    }

    /** A topic with one to four levels. */
    public String topicText() {
        StringBuilder topic = new StringBuilder(LEVELS.get(random.nextInt(3)));
        for (int i = random.nextInt(4); i > 0; i--) {
            topic.append('/').append(LEVELS.get(random.nextInt(LEVELS.size())));
        }
        return topic.toString();
    }
}
