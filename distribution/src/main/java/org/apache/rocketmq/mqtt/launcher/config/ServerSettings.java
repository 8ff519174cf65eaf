// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits;
import org.apache.rocketmq.mqtt.cs.Distribution;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.OverloadSettings;
import org.apache.rocketmq.mqtt.cs.ProtocolOptions;
import org.apache.rocketmq.mqtt.cs.RestartSettings;
import org.apache.rocketmq.mqtt.ds.StoreSettings;

/** Reads the settings of the MQTT server from the keys. */
public final class ServerSettings {
    // These have no key.
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_MIN = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    private ServerSettings() {}

    /** The defaults, for a small server that stops fast and never counts as overloaded. */
    public static ConnectSettings ofWarmUp(Listener listener, int connections) {
        Map<Key<?>, String> texts = Map.of(
                LimitKeys.EVENT_LOOPS, "2", // messages cross from one to the other
                LimitKeys.MAX_CONNECTIONS, Integer.toString(connections),
                LimitKeys.CLOSE_TIMEOUT, "100",
                LimitKeys.DIRECT_MEMORY, "0",
                LimitKeys.HEAP, "0",
                LimitKeys.LOOP_LAG, "0",
                LimitKeys.STORE_LATENCY, "0");
        return of(new Validation(texts), List.of(listener));
    }

    static ConnectSettings of(Validation checked, List<Listener> listeners) {
        int loops = checked.get(LimitKeys.EVENT_LOOPS);
        return new ConnectSettings(
                listeners,
                loops > 0
                        ? loops
                        : checked.instead(
                                LimitKeys.EVENT_LOOPS,
                                Runtime.getRuntime().availableProcessors(),
                                "one for each processor"),
                checked.atMost(
                        LimitKeys.MAX_CONNECTIONS,
                        Settings.openFiles(checked).connections(Integer.MAX_VALUE),
                        "the limit of open files allows no more"),
                checked.get(LimitKeys.CONNECT_TIMEOUT),
                checked.get(LimitKeys.CLOSE_TIMEOUT),
                checked.get(LimitKeys.DRAIN_RATE),
                METADATA_TIMEOUT,
                TAKEOVER_TIMEOUT,
                MemberSettings.timing(checked).sessionExpiry(),
                checked.get(LimitKeys.SHARED_GROUP_EXPIRY),
                Distribution.valueOf(checked.get(LimitKeys.SHARED_DISTRIBUTION).toUpperCase(Locale.ROOT)),
                checked.get(ListenerKeys.SERVER_REFERENCE),
                checked.get(LimitKeys.MAX_KEEP_ALIVE),
                checked.atMost(LimitKeys.MAX_PACKET_SIZE, StoreSettings.LARGEST_MESSAGE, "the limit of RocketMQ"),
                checked.get(LimitKeys.MAX_UNANSWERED_PUBLISHES),
                checked.get(LimitKeys.MAX_UNANSWERED_BYTES),
                Settings.orEighthOfHeap(checked, LimitKeys.MAX_UNANSWERED_BYTES_OF_NODE),
                checked.get(LimitKeys.MAX_INFLIGHT),
                checked.get(LimitKeys.MAX_SUBSCRIPTIONS),
                clientLimits(checked),
                checked.get(LimitKeys.WRITE_BUFFER_HIGH),
                checked.get(LimitKeys.WRITE_BUFFER_LOW),
                checked.get(LimitKeys.COMMIT_INTERVAL),
                checked.get(LimitKeys.RETRY_INTERVAL),
                checked.get(LimitKeys.MAX_ATTEMPTS),
                RETRY_MIN,
                RETRY_MAX,
                connectionLimits(checked),
                overload(checked),
                checked.get(EventKeys.STATISTICS),
                protocol(checked),
                restarts(checked));
    }

    private static ClientLimits clientLimits(Validation checked) {
        return new ClientLimits(
                checked.get(LimitKeys.MAX_TOPIC_LENGTH),
                checked.get(LimitKeys.MAX_TOPIC_LEVELS),
                checked.get(LimitKeys.MAX_CLIENT_ID_LENGTH),
                checked.get(LimitKeys.MAX_PUBLISHES_PER_SECOND),
                checked.get(LimitKeys.MAX_PUBLISH_BYTES_PER_SECOND));
    }

    private static OverloadSettings overload(Validation checked) {
        return new OverloadSettings(
                checked.get(LimitKeys.DIRECT_MEMORY),
                checked.get(LimitKeys.HEAP),
                checked.get(LimitKeys.LOOP_LAG),
                checked.get(LimitKeys.STORE_LATENCY),
                checked.get(LimitKeys.PAUSE));
    }

    private static ProtocolOptions protocol(Validation checked) {
        return new ProtocolOptions(
                ProtocolOptions.AliasOffer.valueOf(
                        checked.get(LimitKeys.TOPIC_ALIAS_OFFER).toUpperCase(Locale.ROOT)),
                checked.get(LimitKeys.END_EMPTY_GROUPS),
                checked.get(AclKeys.HIDE_DENIALS),
                checked.get(LimitKeys.MERGE_OVERLAPS),
                checked.get(LimitKeys.RECEIVE_MAXIMUM),
                checked.get(AclKeys.PRIVATE_P2P),
                checked.get(AclKeys.DROP_DENIED),
                checked.get(LimitKeys.STRICT_STRINGS),
                checked.get(LimitKeys.MAX_BEFORE_FIRST_ANSWER));
    }

    private static RestartSettings restarts(Validation checked) {
        return new RestartSettings(
                checked.get(ListenerKeys.DRAIN_WILL_DELAY),
                checked.get(ListenerKeys.MOVE_TIMEOUT),
                checked.get(ListenerKeys.MOVE_AFTER_EACH_PACKET),
                Duration.ofSeconds(Long.getLong("mqtt.stop.seconds", 0))); // the script passes MQTT_STOP_TIMEOUT on
    }

    private static ConnectionLimits connectionLimits(Validation checked) {
        return new ConnectionLimits(
                checked.get(LimitKeys.CONNECT_RATE),
                checked.get(LimitKeys.PENDING),
                new ConnectionLimits.PerAddress(
                        checked.get(LimitKeys.ADDRESS_CONNECTIONS),
                        checked.get(LimitKeys.ADDRESS_CONNECT_RATE),
                        checked.get(LimitKeys.ADDRESS_PENDING)),
                new ConnectionLimits.Ban(
                        checked.get(LimitKeys.FLAPS),
                        checked.get(LimitKeys.FLAP_WINDOW),
                        checked.get(LimitKeys.FLAP_BAN)),
                new ConnectionLimits.Ban(
                        checked.get(LimitKeys.FAILURES),
                        checked.get(LimitKeys.FAILURE_WINDOW),
                        checked.get(LimitKeys.FAILURE_BAN)));
    }
}
