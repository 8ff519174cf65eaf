// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.NUMBER;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.SMALL;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.TEXT;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.absent;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.implied;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.map;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.record;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.backlog.FilterLimits;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.internal.codec.Union;
import org.apache.rocketmq.mqtt.common.internal.port.OpenConnections;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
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
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;

/**
 * The formats of all messages between metadata clients and members, and of the values in the tables. Formats that were
 * ever used stay readable: logs and tables contain them, and processes of different versions run together during an
 * upgrade.
 */
public final class MetaCodec {

    public static final Codec<ClientId> CLIENT = TEXT.as(ClientId::new, ClientId::value);
    public static final Codec<Payload> PAYLOAD = Codec.BLOCK.as(Payload::of, Payload::bytes);
    public static final Codec<Qos> QOS = Codec.U8.as(Qos::of, Qos::level);
    private static final Codec<TopicName> TOPIC = TEXT.as(TopicName::new, TopicName::value);
    private static final Codec<TopicFilter> FILTER = TEXT.as(TopicFilter::new, TopicFilter::value);
    private static final Codec<QueueName> QUEUE = TEXT.as(QueueName::new, QueueName::value);

    private static final Codec<Claim> CLAIM = record(Claim.class, CLIENT, I64);
    public static final Codec<PublishProperties> PROPERTIES = PropertiesFormat.CODEC;

    /** Formats whose names end with 5 also contain what MQTT 5.0 added. Values without such parts use the others. */
    public static final Codec<Will> WILL = record(
            Will.class, TOPIC, PAYLOAD, QOS, FLAG, absent(0L), absent(Will.NEVER), absent(PublishProperties.NONE));

    public static final Codec<Will> WILL_5 = record(Will.class, TOPIC, PAYLOAD, QOS, FLAG, NUMBER, NUMBER, PROPERTIES);

    /** Formats whose names end with BY also contain the person whose rights apply. */
    public static final Codec<Person> PERSON = PeerCodecs.PERSON.optional();

    public static final Codec<DueWill> DUE_WILL = record(DueWill.class, CLAIM, WILL, absent(null), absent(0L));
    public static final Codec<DueWill> DUE_WILL_5 = record(DueWill.class, CLAIM, WILL_5, absent(null), absent(0L));
    public static final Codec<DueWill> DUE_WILL_BY = record(DueWill.class, CLAIM, WILL_5, PERSON, absent(0L));
    public static final Codec<DueWill> HELD_WILL = record(DueWill.class, CLAIM, WILL_5, PERSON, I64);

    /** A message. Its revision is not written. */
    private static final Codec<Message> MESSAGE = withoutRevision(absent(PublishProperties.NONE));

    private static final Codec<Message> MESSAGE_5 = withoutRevision(PROPERTIES);
    public static final Codec<Timetable.Entry> TIMED =
            record(Timetable.Entry.class, TEXT, TEXT, TEXT, I64, MESSAGE_5, FLAG, absent(null));
    public static final Codec<Timetable.Entry> TIMED_BY =
            record(Timetable.Entry.class, TEXT, TEXT, TEXT, I64, MESSAGE_5, FLAG, PERSON);

    private static final Codec<StartPoint> START = record(StartPoint.class, map(TEXT, NUMBER));
    private static final Codec<Delivery> DELIVERY = delivery(MESSAGE);
    private static final Codec<Delivery> DELIVERY_5 = delivery(MESSAGE_5);
    private static final Codec<Map<QueueName, StartPoint>> POSITIONS = map(QUEUE, START);
    private static final Codec<SubscriptionOptions> OPTIONS = record(SubscriptionOptions.class, FLAG, FLAG, SMALL);
    private static final Codec<Map<QueueName, Map<String, List<Long>>>> SENT_AHEAD =
            map(QUEUE, map(TEXT, Codec.ASCENDING));

    private static final Codec<Map<QueueName, Map<String, Long>>> OFFSETS = map(QUEUE, map(TEXT, NUMBER));
    private static final Codec<KnownEntry> KNOWN_ENTRY = record(KnownEntry.class, NUMBER, NUMBER, NUMBER);
    private static final Codec<?> NO_MAP = absent(Map.of());

    public static final Codec<SessionState> STATE = Codec.versions(
            "session state",
            List.of(
                    state(DELIVERY, NO_MAP, NO_MAP, NO_MAP, NO_MAP),
                    state(DELIVERY_5, map(FILTER, OPTIONS), NO_MAP, NO_MAP, NO_MAP),
                    state(DELIVERY_5, map(FILTER, OPTIONS), SENT_AHEAD, NO_MAP, NO_MAP),
                    state(DELIVERY_5, map(FILTER, OPTIONS), SENT_AHEAD, OFFSETS, NO_MAP),
                    state(DELIVERY_5, map(FILTER, OPTIONS), SENT_AHEAD, OFFSETS, map(QUEUE, map(TEXT, KNOWN_ENTRY)))));

    /** The format belongs to the commands that contain changes, and to their version. */
    private static final Codec<List<SessionChange>> CHANGES =
            changes(absent(SubscriptionOptions.NONE), DELIVERY).codec().list();

    private static final Codec<List<SessionChange>> CHANGES_5 =
            changes5().codec().list();
    private static final Codec<List<SessionChange>> CHANGES_AHEAD = changes5()
            .add(11, SessionChange.SentAhead.class, QUEUE, TEXT, Codec.ASCENDING)
            .add(12, SessionChange.ReachedOffset.class, QUEUE, TEXT, NUMBER)
            .add(13, SessionChange.SawEntry.class, QUEUE, TEXT, KNOWN_ENTRY)
            .codec()
            .list();

    /** The changes of a session in a {@link Command.WriteProgress}, and in the row that stores it. */
    public static final Codec<List<SessionChange>> PROGRESS = CHANGES_AHEAD;

    private static final Codec<Map<String, Long>> BOOKMARKS = map(TEXT, NUMBER);

    public static final Codec<AccessStore.Write> ACCESS_WRITE =
            record(AccessStore.Write.class, TEXT, TEXT.list(), TEXT.list());

    /** The names of features, which a member need not know. */
    public static final Codec<Set<String>> FEATURES =
            TEXT.list().as(Set::copyOf, names -> names.stream().sorted().toList());

    public static final Codec<Set<String>> NO_FEATURES = absent(Set.of());

    private static final Codec<Precedence> PRECEDENCE =
            record(Precedence.class, Codec.numbered("rule", List.of(Precedence.Rule.values())), NUMBER);
    private static final Codec<Origin> ORIGIN = new Union<Origin>("origin")
            .add(1, Origin.Published.class, CLAIM)
            .add(2, Origin.OfWill.class, CLAIM, implied(0L), implied(false)) // the precedence contains both
            .add(3, Origin.Backend.class, implied(0L), implied(true)) // the command contains both
            .codec();

    private static final Codec<Command.ClaimSession> CLAIM_SESSION =
            record(Command.ClaimSession.class, claimSession(WILL_5, POSITIONS, NUMBER));

    private static final Codec<?>[] CLAIM_SESSION_BY = {
        CLIENT, TEXT, FLAG, WILL_5.optional(), POSITIONS, NUMBER, PERSON, NUMBER
    };

    public static final Codec<Quotas.Refused> QUOTA_REFUSAL =
            record(Quotas.Refused.class, TEXT, QuotaKind.CODEC, I64, TEXT, I64, NUMBER);
    private static final Codec<Tenant> TENANT = TEXT.as(Tenant::new, Tenant::name);
    private static final Codec<Quotas.Use> QUOTA_USE =
            record(Quotas.Use.class, TEXT, QuotaKind.CODEC, NUMBER, I64, FLAG);

    public static final Codec<FilterLimits> FILTER_LIMITS = record(
            FilterLimits.class, record(FilterLimits.Rule.class, FILTER, NUMBER).list());

    private static final Codec<Result.Copied> COPIED = record(Result.Copied.class, SMALL, NUMBER);
    private static final Codec<LeavingRetained> LEAVING_RETAINED =
            record(LeavingRetained.class, message(NUMBER, PROPERTIES), I64, NUMBER, NUMBER);

    private static final Codec<AbsentSession> ABSENT_SESSION =
            record(AbsentSession.class, NUMBER, NUMBER, NUMBER, NUMBER, PERSON, STATE);

    public static final Codec<OpenConnections.Opened> OPENED = record(
            OpenConnections.Opened.class,
            CLIENT,
            I64,
            TEXT,
            record(ClientEvent.Connection.class, TEXT, TEXT, SMALL, TEXT, SMALL, FLAG, NUMBER, I64));

    public static final Codec<Command> COMMAND = new Union<Command>("command")
            .add(1, Command.ClaimSession.class, claimSession(WILL, absent(Map.of()), absent(null)))
            .add(1, Command.ClaimSession.class, claimSession(WILL, POSITIONS, absent(null)))
            .add(1, Command.ClaimSession.class, claimSession(WILL_5, POSITIONS, NUMBER))
            .add(1, Command.ClaimSession.class, CLAIM_SESSION_BY)
            .add(2, Command.WriteSession.class, CLAIM, CHANGES)
            .add(2, Command.WriteSession.class, CLAIM, CHANGES_5)
            .add(2, Command.WriteSession.class, CLAIM, CHANGES_AHEAD)
            .add(3, Command.ReleaseSession.class, CLAIM, CHANGES)
            .add(3, Command.ReleaseSession.class, CLAIM, CHANGES_5)
            .add(3, Command.ReleaseSession.class, CLAIM, CHANGES_AHEAD)
            .add(4, Command.WillPublished.class, CLAIM)
            .add(5, Command.PutRetained.class, MESSAGE) // not sent any more
            .add(6, Command.SaveBookmarks.class, BOOKMARKS) // not sent any more
            .add(7, Command.AddRoutes.class, TEXT, FILTER.list())
            .add(8, Command.RemoveRoutes.class, TEXT, FILTER.list())
            .add(9, Command.JoinNode.class, TEXT, I64, absent(""), absent(null), NO_FEATURES) // not sent any more
            .add(10, Command.RenewNode.class, TEXT, I64)
            .add(11, Command.ExpireNodes.class, I64)
            .add(12, Command.ExpireSessions.class, I64, SMALL)
            .add(13, Command.JoinNode.class, TEXT, I64, TEXT, absent(null), NO_FEATURES)
            .add(13, Command.JoinNode.class, TEXT, I64, TEXT, TEXT, NO_FEATURES)
            .add(13, Command.JoinNode.class, TEXT, I64, TEXT, TEXT.optional(), FEATURES)
            .add(14, Command.LeaveNode.class, TEXT, I64)
            .add(15, Command.TakeDuty.class, TEXT, I64, TEXT)
            .add(16, Command.ReleaseDuty.class, TEXT, I64, TEXT)
            .add(17, Command.SaveBookmarksIf.class, BOOKMARKS, BOOKMARKS)
            .add(18, Command.Retain.class, TEXT, MESSAGE, I64, ORIGIN, absent(false), absent(null))
            .add(18, Command.Retain.class, TEXT, MESSAGE, I64, ORIGIN, absent(true), absent(null))
            .add(18, Command.Retain.class, TEXT, MESSAGE_5, I64, ORIGIN, FLAG, absent(null))
            .add(18, Command.Retain.class, TEXT, MESSAGE_5, I64, ORIGIN, FLAG, PRECEDENCE)
            .add(19, Command.SaveOfDuty.class, TEXT, I64, TEXT, BOOKMARKS)
            .add(20, Command.EndSession.class, TEXT, CLAIM, CHANGES)
            .add(20, Command.EndSession.class, TEXT, CLAIM, CHANGES_5)
            .add(20, Command.EndSession.class, TEXT, CLAIM, CHANGES_AHEAD)
            .add(21, Command.Subscribe.class, CLAIM, CHANGES_AHEAD, FILTER.list())
            .add(22, Command.AddTimed.class, TEXT, TIMED, record(Timetable.Quota.class, I64, I64))
            .add(22, Command.AddTimed.class, TEXT, TIMED_BY, record(Timetable.Quota.class, I64, I64))
            .add(23, Command.CancelTimed.class, TEXT, TEXT)
            .add(24, Command.BeginTimed.class, TEXT, I64, TEXT, TEXT.list())
            .add(25, Command.FinishTimed.class, TEXT, TEXT)
            .add(26, Command.OvertakeSession.class, CLAIM_SESSION)
            .add(26, Command.OvertakeSession.class, record(Command.ClaimSession.class, CLAIM_SESSION_BY))
            .add(27, Command.ClaimForOperator.class, CLAIM_SESSION)
            .add(28, Command.ParkSession.class, CLAIM, CHANGES_AHEAD, PAYLOAD, NUMBER)
            .add(29, Command.UnparkSession.class, TEXT, CLAIM, PAYLOAD, NUMBER)
            .add(30, Command.AbandonUnpark.class, TEXT, CLIENT, NUMBER)
            .add(31, Command.DelayWill.class, CLAIM, NUMBER)
            .add(
                    32,
                    Command.ParkStep.class,
                    record(Command.ParkSession.class, CLAIM, CHANGES_AHEAD, PAYLOAD, NUMBER),
                    FLAG,
                    FLAG)
            .add(
                    33,
                    Command.WriteAccess.class,
                    TEXT,
                    record(AccessStore.Edit.class, TEXT, TEXT.optional(), I64).list())
            .add(34, Command.SetQuota.class, TEXT, QuotaKind.CODEC, I64.optional())
            .add(35, Command.Reserve.class, QuotaKind.CODEC, TEXT, CLIENT, FLAG)
            .add(36, Command.EndReplay.class, TEXT, CLIENT)
            .add(37, Command.DiscardWill.class, CLAIM)
            .add(38, Command.SetClockLag.class, I64)
            .add(
                    39,
                    Command.WriteProgress.class,
                    record(Command.WriteSession.class, CLAIM, PROGRESS).list())
            .add(40, Command.Restored.class, NUMBER)
            .add(41, Command.LimitRetained.class, FILTER_LIMITS)
            .add(42, Command.ExpireRetained.class)
            .add(43, Command.SummarizeRoutes.class, TEXT)
            .add(44, Command.Divide.class, SMALL, SMALL, FLAG, NUMBER)
            .add(45, Command.LocateSession.class, CLIENT)
            .add(46, Command.CopySession.class, CLIENT, NUMBER, ABSENT_SESSION)
            .add(47, Command.DropSession.class, CLIENT, NUMBER, COPIED)
            .add(48, Command.SettleSession.class, CLIENT, NUMBER, NUMBER)
            .add(49, Command.HoldTaken.class, CLAIM, CHANGES_AHEAD)
            .add(50, Command.ForgetTaken.class, CLAIM)
            .add(51, Command.CopyRetained.class, LEAVING_RETAINED)
            .add(52, Command.DropRetained.class, TOPIC, COPIED)
            .add(53, Command.DiscardSession.class, CLIENT, I64, COPIED)
            .add(54, Command.ForgetAwaited.class)
            .add(
                    55,
                    Command.JoinGroup.class,
                    record(Command.JoinNode.class, TEXT, I64, TEXT, TEXT.optional(), FEATURES),
                    I64,
                    I64)
            .add(
                    56,
                    Command.ShareRates.class,
                    TEXT,
                    record(Quotas.Demand.class, TENANT, QuotaKind.CODEC, SMALL, NUMBER, NUMBER, NUMBER)
                            .list())
            .add(57, Command.RemoveTenant.class, TEXT, TENANT, record(Result.Remaining.class, SMALL, PAYLOAD))
            .add(58, Command.PassWill.class, TEXT, CLAIM)
            .add(59, Command.RefuseGrowth.class)
            .add(60, Command.AddFeatures.class, TEXT, I64, FEATURES)
            .add(61, Command.AddConnections.class, OPENED.list())
            .add(62, Command.RemoveConnections.class, I64.list())
            .add(63, Command.TakeEndedConnections.class)
            .add(64, Command.ChangeAbsentSession.class, CLAIM, QUEUE, START, CHANGES_AHEAD)
            .versionedCodec();

    private static final Codec<Result> RESULT = result(DUE_WILL, absent(Claimed.UNKNOWN), false);
    private static final Codec<Result> RESULT_5 = result(DUE_WILL_5, absent(Claimed.UNKNOWN), false);
    private static final Codec<Result> RESULT_AHEAD = result(DUE_WILL_5, NUMBER, false);
    private static final Codec<Result> RESULT_BY = result(DUE_WILL_BY, NUMBER, false);
    private static final Codec<Result> RESULT_AFTER_WILLS = result(HELD_WILL, NUMBER, true);

    /** A change of the routes, or a row of a snapshot. */
    public static final Codec<RouteRow> ROUTE =
            record(RouteRow.class, Codec.U8.as(RouteRow.Kind::of, RouteRow.Kind::tag), TEXT, TEXT, FLAG);

    private static final Codec<RouteRow.Cursor> CURSOR = record(RouteRow.Cursor.class, NUMBER, ROUTE);

    public static final Codec<Query> QUERY = new Union<Query>("query")
            .add(1, Query.FindRetained.class, FILTER, TOPIC.optional(), SMALL, absent(false), absent(false), absent(0L))
            .add(1, Query.FindRetained.class, FILTER, TOPIC.optional(), SMALL, absent(true), absent(false), absent(0L))
            .add(1, Query.FindRetained.class, FILTER, TOPIC.optional(), SMALL, FLAG, FLAG, absent(0L))
            .add(1, Query.FindRetained.class, FILTER, TOPIC.optional(), SMALL, FLAG, FLAG, NUMBER)
            .add(2, Query.LoadBookmarks.class, TEXT)
            .add(
                    3,
                    Query.RouteChanges.class,
                    TEXT,
                    I64,
                    NUMBER,
                    SMALL,
                    CURSOR.optional(),
                    absent(Query.RouteChanges.NO_CLUSTER_STATE),
                    absent(false))
            .add(3, Query.RouteChanges.class, TEXT, I64, NUMBER, SMALL, CURSOR.optional(), I64, absent(false))
            .add(3, Query.RouteChanges.class, TEXT, I64, NUMBER, SMALL, CURSOR.optional(), I64, absent(true))
            .add(4, Query.DueWills.class, TEXT, I64, NUMBER, SMALL, absent(false))
            .add(4, Query.DueWills.class, TEXT, I64, NUMBER, SMALL, absent(true))
            .add(5, Query.Status.class)
            .add(6, Query.Cluster.class)
            .add(7, Query.FindClient.class, CLIENT, absent(false))
            .add(7, Query.FindClient.class, CLIENT, absent(true))
            .add(8, Query.ListClients.class, TEXT, TEXT.optional(), SMALL, FLAG, FLAG, TEXT.optional())
            .add(
                    9,
                    Query.ListTimed.class,
                    TEXT,
                    record(Timetable.Selection.class, FLAG, I64, TEXT.optional(), TEXT),
                    TEXT.optional(),
                    SMALL)
            .add(10, Query.FindTimed.class, TEXT, TEXT)
            .add(11, Query.ReadParts.class, NUMBER, TEXT)
            .add(12, Query.FindAccess.class, TEXT, TEXT.list())
            .add(13, Query.ListAccess.class, TEXT, TEXT, TEXT, SMALL)
            .add(14, Query.ReadAccessLog.class, I64)
            .add(15, Query.ListQuotas.class, TEXT.optional(), TEXT.optional(), SMALL, TENANT)
            .add(16, Query.QuotaRefusals.class)
            .add(17, Query.FindRetainedTopics.class, FILTER.list(), SMALL)
            .add(18, Query.FindDueWill.class, TEXT, I64, NUMBER)
            .add(19, Query.FindLateEnd.class, NUMBER)
            .add(20, Query.FindRoutes.class, TEXT.list(), TEXT.list())
            .add(21, Query.ListLeaving.class, TEXT.optional())
            .add(22, Query.ListLeavingRetained.class, FLAG, TEXT.optional())
            .add(23, Query.FindLeavingRetained.class, TOPIC)
            .add(24, Query.WhichWillsAreDue.class, Codec.ASCENDING)
            .add(25, Query.MayHaveEndedConnections.class)
            .versionedCodec();

    private static final Codec<Node> NODE = record(Node.class, TEXT, TEXT, I64);
    private static final Codec<Map<String, String>> DUTIES = map(TEXT, TEXT);

    private static final Codec<Answer.Client> LISTED_CLIENT =
            record(Answer.Client.class, CLIENT, I64, FLAG, I64, TEXT.optional(), NUMBER);

    public static final Codec<Answer> ANSWER = new Union<Answer>("answer")
            .add(1, Answer.RetainedPage.class, page(MESSAGE, absent(0L)))
            .add(1, Answer.RetainedPage.class, page(message(NUMBER, absent(PublishProperties.NONE)), NUMBER))
            .add(1, Answer.RetainedPage.class, page(message(NUMBER, PROPERTIES), NUMBER))
            .add(2, Answer.BookmarkValues.class, BOOKMARKS)
            .add(3, Answer.RouteDelta.class, routeDelta(absent(null)))
            .add(3, Answer.RouteDelta.class, routeDelta(clusterState(NO_FEATURES)))
            .add(3, Answer.RouteDelta.class, routeDelta(clusterState(FEATURES)))
            .add(4, Answer.WillPage.class, DUE_WILL.list(), FLAG, absent(List.of()))
            .add(4, Answer.WillPage.class, DUE_WILL_5.list(), FLAG, absent(List.of()))
            .add(4, Answer.WillPage.class, DUE_WILL_5.list(), FLAG, Codec.ASCENDING)
            .add(4, Answer.WillPage.class, DUE_WILL_BY.list(), FLAG, Codec.ASCENDING)
            .add(4, Answer.WillPage.class, HELD_WILL.list(), FLAG, Codec.ASCENDING)
            .add(5, Answer.StatusCounts.class, NUMBER, NUMBER, NUMBER, NUMBER, NUMBER, NUMBER, NUMBER)
            .add(
                    6,
                    Answer.ClusterView.class,
                    record(Answer.Member.class, TEXT, TEXT, NUMBER).list(),
                    record(Answer.Living.class, NODE, NUMBER).list(),
                    DUTIES)
            .add(7, Answer.FoundClient.class, LISTED_CLIENT.optional(), STATE, absent(0L))
            .add(7, Answer.FoundClient.class, LISTED_CLIENT.optional(), STATE, NUMBER)
            .add(8, Answer.ClientPage.class, LISTED_CLIENT.list(), TEXT.optional())
            .add(9, Answer.TimedPage.class, record(Timetable.Page.class, TIMED.list(), TEXT.optional(), NUMBER))
            .add(9, Answer.TimedPage.class, record(Timetable.Page.class, TIMED_BY.list(), TEXT.optional(), NUMBER))
            .add(10, Answer.PartPage.class, PAYLOAD.list(), TEXT.optional())
            .add(
                    11,
                    Answer.AccessPage.class,
                    record(AccessStore.Row.class, TEXT, TEXT, NUMBER).list())
            .add(
                    12,
                    Answer.AccessLog.class,
                    record(AccessStore.Log.class, ACCESS_WRITE.list().optional(), NUMBER, NUMBER))
            .add(13, Answer.QuotaPage.class, record(Quotas.Page.class, QUOTA_USE.list(), TEXT.optional()))
            .add(14, Answer.QuotaRefusals.class, QUOTA_REFUSAL.list())
            .add(
                    15,
                    Answer.RetainedPages.class,
                    page(message(NUMBER, PROPERTIES), NUMBER).list())
            .add(16, Answer.LateEnd.class, CHANGES_AHEAD.optional())
            .add(17, Answer.FoundRoutes.class, ROUTE.list(), NUMBER)
            .add(18, Answer.LeavingPage.class, LEAVING_RETAINED.list(), TEXT.optional())
            .add(19, Answer.Epochs.class, Codec.ASCENDING)
            .add(20, Answer.Flag.class, FLAG)
            .versionedCodec();

    public static final Codec<Entry> ENTRY =
            Codec.versions("entry", List.of(record(Entry.class, I64, TEXT, NUMBER, COMMAND.list())));

    /** Writes the same format as {@link #ENTRY}. Cannot read. */
    public static final Codec<Entry.Encoded> ENCODED_ENTRY =
            Codec.versions("entry", List.of(record(Entry.Encoded.class, I64, TEXT, NUMBER, Codec.BYTES.list())));

    public static final Codec<Reply> REPLY = Codec.versions(
            "reply",
            List.of(
                    record(Reply.class, NUMBER, RESULT.list()),
                    record(Reply.class, NUMBER, RESULT_5.list()),
                    record(Reply.class, NUMBER, RESULT_AHEAD.list()),
                    record(Reply.class, NUMBER, RESULT_BY.list()),
                    record(Reply.class, NUMBER, RESULT_AFTER_WILLS.list())));

    /** The position of the time in an encoded entry. */
    private static final int TIME_AT = 1;

    private MetaCodec() {}

    private static Codec<?>[] claimSession(
            Codec<Will> will, Codec<Map<QueueName, StartPoint>> positions, Codec<Long> expiry) {
        return new Codec<?>[] {CLIENT, TEXT, FLAG, will.optional(), positions, expiry, absent(null), absent(0L)};
    }

    private static Codec<Message> message(Codec<Long> revision, Codec<PublishProperties> properties) {
        return record(
                Message.class,
                TOPIC,
                PAYLOAD,
                QOS,
                FLAG,
                CLIENT.optional(),
                revision,
                properties,
                Codec.implied(null),
                Codec.implied(null),
                Codec.implied(List.of()));
    }

    private static Codec<Message> withoutRevision(Codec<PublishProperties> properties) {
        return message(absent(0L), properties).as(message -> message, message -> message.withRevision(0));
    }

    private static Codec<Delivery> delivery(Codec<Message> message) {
        Codec<Delivery.Source> source = new Union<Delivery.Source>("delivery source")
                .add(1, Delivery.Queued.class, QUEUE, TEXT, NUMBER, NUMBER)
                .add(2, Delivery.Held.class, message)
                .codec();
        return record(Delivery.class, SMALL, QOS, FLAG, source);
    }

    private static Codec<SessionState> state(
            Codec<Delivery> delivery, Codec<?> options, Codec<?> sentAhead, Codec<?> offsets, Codec<?> knownEntries) {
        return record(
                SessionState.class,
                map(FILTER, QOS),
                POSITIONS,
                delivery.list(),
                map(SMALL, TEXT),
                options,
                sentAhead,
                offsets,
                knownEntries);
    }

    private static Union<SessionChange> changes(Codec<SubscriptionOptions> options, Codec<Delivery> delivery) {
        return new Union<SessionChange>("session change")
                .add(1, SessionChange.Subscribed.class, FILTER, QOS, QUEUE, START, options)
                .add(2, SessionChange.Unsubscribed.class, FILTER, QUEUE)
                .add(3, SessionChange.Moved.class, QUEUE, TEXT, NUMBER)
                .add(4, SessionChange.Sent.class, delivery)
                .add(5, SessionChange.Released.class, SMALL)
                .add(6, SessionChange.Completed.class, SMALL)
                .add(7, SessionChange.Received.class, SMALL, TEXT)
                .add(8, SessionChange.Forgotten.class, SMALL);
    }

    private static Union<SessionChange> changes5() {
        return changes(OPTIONS, DELIVERY_5)
                .add(9, SessionChange.ExpiresAfter.class, NUMBER)
                .add(10, SessionChange.Taken.class, DELIVERY_5, CLIENT, I64, SMALL);
    }

    private static Codec<Result> result(Codec<DueWill> dueWill, Codec<Long> fencedEpoch, boolean isFormat5) {
        Codec<List<Long>> dueWills = isFormat5 ? Codec.ASCENDING : absent(List.of());
        Codec<Claimed> claimed =
                record(Claimed.class, CLAIM, FLAG, STATE, dueWill.optional(), TEXT.optional(), fencedEpoch);
        return new Union<Result>("result")
                .add(1, Result.Done.class)
                .add(2, Result.Claimed.class, claimed, dueWills, isFormat5 ? FLAG : absent(false))
                .add(3, Result.Expired.class, SMALL)
                .add(4, Result.Refused.class, TEXT)
                .add(5, Result.Compared.class, FLAG)
                .add(6, Result.NameTaken.class, TEXT)
                .add(7, Result.Ended.class, dueWill.optional())
                .add(8, Result.Retained.class, NUMBER, isFormat5 ? FLAG : absent(false))
                .add(9, Result.NotTaken.class, SMALL.list())
                .add(10, Result.StillEnding.class)
                .add(11, Result.Moving.class)
                .add(12, Result.ClaimedInParts.class, claimed, NUMBER, dueWills)
                .add(
                        13,
                        Result.Occupied.class,
                        record(SessionStore.Occupied.class, CLAIM, PERSON, STATE, WILL_5.optional(), TEXT.optional()),
                        NUMBER)
                .add(14, Result.OverQuota.class, QUOTA_REFUSAL)
                .add(15, Result.NotWritten.class, SMALL.list())
                .add(16, Result.Divided.class, SMALL, FLAG, NUMBER)
                .add(17, Result.Elsewhere.class, SMALL, NUMBER, ABSENT_SESSION.optional())
                .add(18, Result.Awaited.class, NUMBER)
                .add(19, Result.Held.class, CHANGES_AHEAD)
                .add(20, Result.Copied.class, SMALL, NUMBER)
                .add(21, Result.Shares.class, I64.list())
                .add(22, Result.Remaining.class, SMALL, PAYLOAD)
                .add(23, Result.Yielded.class, record(Precedence.Rival.class, I64, NUMBER, FLAG))
                .add(
                        24,
                        Result.EndedConnections.class,
                        record(OpenConnections.Ended.class, OPENED, I64, FLAG).list())
                .codec();
    }

    private static Codec<Page> page(Codec<Message> message, Codec<Long> revision) {
        return record(Page.class, message.list(), TOPIC.optional(), revision);
    }

    private static Codec<ClusterState> clusterState(Codec<Set<String>> features) {
        return record(ClusterState.class, NUMBER, NODE.list(), DUTIES, features);
    }

    private static Codec<?>[] routeDelta(Codec<ClusterState> clusterState) {
        return new Codec<?>[] {FLAG, ROUTE.list(), NUMBER, CURSOR.optional(), NUMBER, FLAG, FLAG, clusterState};
    }

    /** Copies an encoded entry with another time. The leader sets its own time before it appends the entry. */
    public static byte[] stamped(ByteBuffer entry, long nowMillis) {
        byte[] copy = new byte[entry.remaining()];
        entry.duplicate().get(copy);
        if (copy.length < TIME_AT + Long.BYTES) {
            throw new IllegalArgumentException("entry of " + copy.length + " bytes: cut short");
        }
        ByteBuffer.wrap(copy).putLong(TIME_AT, nowMillis);
        return copy;
    }
}
