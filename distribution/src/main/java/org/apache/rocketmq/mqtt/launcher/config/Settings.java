// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.peer.PeerSettings;
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.ds.send.ClientIdUse;
import org.apache.rocketmq.mqtt.ds.webhook.WebhookSettings;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/**
 * Settings of a gateway, grouped by the part that uses them.
 *
 * @param nameServerSetting what to change for other name servers, for messages
 * @param nameServerTimeout how long to wait at start for a name server
 * @param acceptsAnyVersion whether the gateway starts beside a release of RocketMQ that loses messages
 * @param embeddedReadyFile what the embedded RocketMQ writes when it is ready; empty: there is none
 * @param listen all addresses on which the gateway listens
 * @param peers how to reach the other gateways; empty: this gateway is alone
 * @param fronts empty: the gateway accepts no fronts
 * @param events what the gateway publishes about its clients and itself
 * @param extension Spring configuration class with beans that replace parts of the gateway
 * @param warnings lines to log at start
 * @param hostWarnings more lines, about limits of this host
 * @param ownStore class of the user that replaces RocketMQ
 */
public record Settings(
        StoreSettings store,
        String nameServerSetting,
        Duration nameServerTimeout,
        boolean acceptsAnyVersion,
        Optional<Path> embeddedReadyFile,
        MetadataChoice metadata,
        ListenSettings listen,
        Optional<PeerSettings> peers,
        ConnectSettings connect,
        AccessSettings access,
        AclChoice acl,
        AdminSettings admin,
        Path apiTokens,
        EventPublisher.Settings events,
        Optional<String> extension,
        List<String> warnings,
        List<String> hostWarnings,
        Optional<LinkSettings> fronts,
        DeviceSettings devices,
        AmqpChoice amqp,
        Optional<AccessSettings.Own> ownStore,
        EffectiveSettings effective) {

    private static final int CONNECTIONS_OF_A_TRIAL = 1_000;
    private static final int USUAL_CONNECTIONS = 10_000;

    /**
     * Where the metadata is.
     *
     * @param members {@code host:port} of each member of the partition; empty: the metadata is inside the gateway
     * @param own the member inside the gateway; with a separate partition, only its {@link MetaSettings.Timing} apply
     * @param tls the files of {@code metaTls}
     * @param patience how long to wait for the metadata at start
     * @param nodeName of this gateway; empty: the gateway generates a name and keeps it in {@code nodeDirectory}
     * @param nodeDirectory folder of this gateway only
     * @param keepsWayBack whether the cluster stays at the format of release 2.2.0
     * @param nodes empty unless the members run inside gateways of the cluster
     */
    public record MetadataChoice(
            List<String> members,
            MetaSettings own,
            Optional<TlsFiles> tls,
            Optional<ClusterSecret> secret,
            Duration patience,
            String nodeName,
            Path nodeDirectory,
            boolean keepsWayBack,
            List<List<String>> furtherGroups,
            Optional<NodeList> nodes) {

        /** The members of the root, and then of each further partition. */
        public List<List<String>> groups() {
            return Stream.concat(Stream.of(members), furtherGroups.stream()).toList();
        }

        /** Whether the members are separate, and have no certificates of the operator. */
        public boolean hasMembersWithSecret() {
            return !isInside() && nodes.isEmpty() && tls.isEmpty();
        }

        public boolean isInside() {
            return members.isEmpty();
        }
    }

    /** @throws ConfigurationException with all faults */
    public static Settings load(Path directory, Path home, Map<String, String> environment) {
        Validation checked = new Validation(directory, home, environment);
        ExampleSecrets.check(checked);
        checkWatermarks(checked);
        var _ = checked.address(ListenerKeys.BIND_ADDRESS);
        Optional<NodeList> nodes = NodeList.of(checked);
        checkPartition(checked);
        checkFurtherPartitions(checked);
        checkQueueChoice(checked);
        ClusterAccess.Tls brokerTls = ClusterTls.ofBrokers(checked);
        AdminSettings admin = AdminSettings.of(checked, AdminKeys.ADDRESS, AdminKeys.PORT);
        Optional<TlsFiles> metaTls = ClusterTls.ofMetadata(checked).used();
        Optional<LinkSettings> fronts = LinkSettings.of(checked);
        boolean isTrial = Trial.isOn(environment);
        AccessSettings access =
                isTrial && fronts.isPresent() ? AccessSettings.ofTrialWithFront(checked) : AccessSettings.of(checked);
        Optional<PeerSettings> peers = ClusterSettings.of(checked);
        ListenerSettings listeners = ListenerSettings.of(checked);
        listeners.checkCertificateNames(access);
        if (isTrial) {
            listeners.warnOfOpenTrial();
        }
        if (Trial.opensFurtherPorts(environment)) {
            listeners.addThoseOfTrial();
        }
        SecretFiles.check(checked, privateKeys(listeners.all()));
        AclChoice acl = AclChoice.of(checked);
        DeviceSettings devices = DeviceSettings.of(checked);
        Optional<AccessSettings.Own> ownStore = StoreChoice.read(checked, environment);
        int packetSize = checked.get(LimitKeys.MAX_PACKET_SIZE);
        if (packetSize > StoreSettings.LARGEST_MESSAGE) {
            checked.warn(checked.where(LimitKeys.MAX_PACKET_SIZE) + ": " + packetSize + " (expected: at most "
                    + StoreSettings.LARGEST_MESSAGE + ", the limit of RocketMQ): the gateway uses "
                    + StoreSettings.LARGEST_MESSAGE);
        }
        checked.finish();
        return new Settings(
                store(checked, brokerTls),
                checked.setting(RocketMqKeys.NAME_SERVERS),
                checked.get(RocketMqKeys.NAME_SERVER_TIMEOUT),
                checked.get(RocketMqKeys.ANY_VERSION),
                Optional.ofNullable(environment.get(Trial.READY_FILE)).map(Path::of),
                metadata(checked, metaTls, nodes),
                ListenSettings.ofGateway(checked, listeners.all(), admin, peers, fronts),
                peers,
                ServerSettings.of(checked, listeners.mqtt()),
                access,
                acl,
                admin,
                checked.resolve(checked.get(AdminKeys.API_TOKENS)),
                events(checked),
                checked.find(ClusterKeys.EXTENSION),
                checked.warnings(),
                hostWarnings(checked, environment),
                fronts,
                devices,
                listeners.amqp(),
                ownStore,
                EffectiveSettings.of(checked, listeners.byPortKey()));
    }

    /** The listeners for MQTT, then those for AMQP. The server binds them in this order. */
    public List<Listener> listeners() {
        return Stream.concat(connect.listeners().stream(), amqp.listeners().stream())
                .toList();
    }

    /** Few hosts allow the default of {@code maxConn}, and few gateways need it. So only a low limit is reported. */
    static List<String> hostWarnings(Validation checked, Map<String, String> environment) {
        int wanted = checked.get(LimitKeys.MAX_CONNECTIONS);
        int usual = Trial.isOn(environment) ? CONNECTIONS_OF_A_TRIAL : USUAL_CONNECTIONS;
        int needed = checked.isSet(LimitKeys.MAX_CONNECTIONS) ? wanted : usual;
        return openFiles(checked).warning(wanted, needed).stream().toList();
    }

    static OpenFiles openFiles(Validation checked) {
        return OpenFiles.ofProcess(checked.get(RocketMqKeys.MAX_FILE_LIGHT_QUEUES));
    }

    static List<Path> privateKeys(List<Listener> listeners) {
        return listeners.stream()
                .map(Listener::tls)
                .filter(Objects::nonNull)
                .map(TlsSettings::key)
                .toList();
    }

    private static void checkWatermarks(Validation checked) {
        int high = checked.get(LimitKeys.WRITE_BUFFER_HIGH);
        int low = checked.get(LimitKeys.WRITE_BUFFER_LOW);
        if (low > high) {
            checked.fault(LimitKeys.WRITE_BUFFER_LOW, Integer.toString(low), "at most highWater, " + high);
        }
    }

    /** Without {@code metaAddr}, a gateway would ignore a configured metadata partition and start with empty metadata. */
    private static void checkPartition(Validation checked) {
        for (Key<?> key : List.of(MetaKeys.SELF, MetaKeys.MEMBERS_ADDRESS)) {
            if (checked.isSet(key) && ClusterSettings.members(checked).isEmpty()) {
                checked.missing(ClusterKeys.META_MEMBERS, "the members, because of " + checked.setting(key));
                return;
            }
        }
    }

    private static void checkFurtherPartitions(Validation checked) {
        if (checked.get(ClusterKeys.META_GROUPS).isEmpty()) {
            return;
        }
        if (ClusterSettings.members(checked).isEmpty()) {
            checked.missing(
                    ClusterKeys.META_MEMBERS, "the members, because of " + checked.setting(ClusterKeys.META_GROUPS));
        }
    }

    private static MetadataChoice metadata(Validation checked, Optional<TlsFiles> tls, Optional<NodeList> nodes) {
        return new MetadataChoice(
                ClusterSettings.members(checked),
                MetaSettings.alone(checked.resolve(checked.get(MetaKeys.DIRECTORY)))
                        .with(MemberSettings.timing(checked)),
                tls,
                ClusterSecret.of(checked),
                checked.get(ClusterKeys.META_TIMEOUT),
                checked.get(ClusterKeys.NODE_NAME),
                checked.resolve(checked.get(ClusterKeys.NODE_DIRECTORY)),
                !checked.get(ClusterKeys.COMPATIBLE_WITH).equals("none"),
                checked.get(ClusterKeys.META_GROUPS),
                nodes);
    }

    private static EventPublisher.Settings events(Validation checked) {
        Optional<WebhookSettings> webhook = checked.get(EventKeys.WEBHOOK_URL)
                .map(url -> new WebhookSettings(
                        url,
                        checked.get(EventKeys.WEBHOOK_SECRET),
                        checked.get(EventKeys.WEBHOOK_REQUIRE_PERMISSION),
                        checked.get(EventKeys.WEBHOOK_TOKEN)));
        boolean isStored = checked.get(EventKeys.CLIENT_EVENTS)
                || (webhook.isPresent() && checked.instead(EventKeys.CLIENT_EVENTS, true, "webhookUrl is set"));
        return new EventPublisher.Settings(
                isStored ? checked.get(EventKeys.CLIENT_EVENTS_TOPIC) : "", checked.get(EventKeys.STATISTICS), webhook);
    }

    private static Set<String> reservedTopics(Validation checked) {
        Set<String> topics = new HashSet<>(checked.get(AclKeys.CLOSED_TOPICS));
        topics.add(checked.get(EventKeys.CLIENT_EVENTS_TOPIC));
        return topics;
    }

    private static StoreSettings store(Validation checked, ClusterAccess.Tls tls) {
        return new StoreSettings(
                checked.get(RocketMqKeys.NAME_SERVERS),
                new ClusterAccess(
                        checked.get(RocketMqKeys.CLUSTER_NAME),
                        checked.get(RocketMqKeys.ACCESS_KEY),
                        checked.get(RocketMqKeys.SECRET_KEY),
                        tls),
                checked.get(RocketMqKeys.DEFAULT_PARENT_TOPIC),
                checked.get(RocketMqKeys.DISPATCH_TOPIC),
                checked.get(RocketMqKeys.CLIENT_RETRY_TOPIC),
                checked.get(RocketMqKeys.NOTIFY_RETRY_TOPIC),
                reservedTopics(checked),
                checked.get(RocketMqKeys.AUTO_CREATE_TOPICS),
                checked.get(RocketMqKeys.TOPIC_QUEUES),
                checked.get(RocketMqKeys.FEED_TOPICS),
                checked.get(RocketMqKeys.SEND_TIMEOUT),
                checked.get(RocketMqKeys.STORE_TIMEOUT),
                checked.get(RocketMqKeys.PULL_HOLD),
                windowMemory(checked),
                pendingMemory(checked),
                checked.get(ClusterKeys.SWEEP_INTERVAL),
                checked.get(RocketMqKeys.REFRESH_INTERVAL),
                checked.get(RocketMqKeys.WAIT_FOR_SLAVE),
                checked.get(RocketMqKeys.DELIVER_FROM_MEMORY),
                switch (checked.get(RocketMqKeys.BROKER_BY)) {
                    case "device" -> checked.get(RocketMqKeys.DEVICE_LEVEL);
                    case "publisher" -> BrokerChoice.PUBLISHER;
                    case "topic" -> BrokerChoice.TOPIC;
                    default -> BrokerChoice.FIRST_LEVEL;
                },
                checked.get(RocketMqKeys.MAX_FILE_LIGHT_QUEUES),
                checked.get(AclKeys.PRIVATE_P2P),
                checked.get(RocketMqKeys.SKIP_LEADING_SLASH),
                checked.get(RocketMqKeys.MAX_NUMBERED_TOPICS),
                topicAccess(checked),
                clientIdUse(checked),
                new NameBudget(
                        checked.get(RocketMqKeys.MAX_ROCKSDB_LIGHT_QUEUES),
                        !checked.isSet(RocketMqKeys.MAX_ROCKSDB_LIGHT_QUEUES)));
    }

    private static ClientIdUse clientIdUse(Validation checked) {
        return new ClientIdUse(
                checked.get(RocketMqKeys.QUEUE_BY).equals("publisher"), checked.get(RocketMqKeys.CLIENT_ID_AS_KEY));
    }

    private static void checkQueueChoice(Validation checked) {
        if (clientIdUse(checked).choosesQueue()
                && checked.get(RocketMqKeys.BROKER_BY).equals("topic")) {
            checked.fault(
                    RocketMqKeys.QUEUE_BY,
                    "publisher, but brokerBy=topic spreads a client's topics over the brokers",
                    "another value of brokerBy");
        }
    }

    private static TopicAccess topicAccess(Validation checked) {
        TopicAccess.Others others = switch (checked.get(AclKeys.OTHER_TOPICS)) {
            case "closed" -> TopicAccess.Others.CLOSED;
            case "closedIfNew" -> TopicAccess.Others.CLOSED_IF_NEW;
            default -> TopicAccess.Others.OPEN;
        };
        Set<String> open = checked.get(AclKeys.OPEN_TOPICS);
        if (others == TopicAccess.Others.OPEN && !open.isEmpty() && !open.contains("*")) {
            checked.warn(checked.where(AclKeys.OPEN_TOPICS)
                    + ": has no effect, because all topics are open (expected: otherTopics=closed)");
        }
        Set<String> closed = new HashSet<>(checked.get(AclKeys.CLOSED_TOPICS));
        closed.remove(checked.get(EventKeys.CLIENT_EVENTS_TOPIC)); // it is reserved in all namespaces
        return new TopicAccess(others, open, closed);
    }

    /** Above the limit that slows publishers, since each can add one large message before it is slowed. */
    private static long pendingMemory(Validation checked) {
        long bytes = checked.get(RocketMqKeys.PENDING_MEMORY);
        return bytes > 0
                ? bytes
                : checked.instead(
                        RocketMqKeys.PENDING_MEMORY, Runtime.getRuntime().maxMemory() / 4, "a quarter of the heap");
    }

    private static long windowMemory(Validation checked) {
        long bytes = orEighthOfHeap(checked, RocketMqKeys.WINDOW_MEMORY);
        if (bytes < MemoryBudget.MIN_LIMIT) { // the budget raises it
            checked.instead(RocketMqKeys.WINDOW_MEMORY, MemoryBudget.MIN_LIMIT, "the least possible");
        }
        return bytes;
    }

    static long orEighthOfHeap(Validation checked, Key<Long> key) {
        long bytes = checked.get(key);
        return bytes > 0 ? bytes : checked.instead(key, Runtime.getRuntime().maxMemory() / 8, "an eighth of the heap");
    }
}
