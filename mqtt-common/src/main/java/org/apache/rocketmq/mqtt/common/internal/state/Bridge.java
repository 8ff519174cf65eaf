// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FileSnapshot;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.internal.topic.FilterComparison;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.tls.Pem;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Forward} to another MQTT server has besides its URL and its filters. All its names are local.
 *
 * @param inbound the filters to which the bridge subscribes at the other server
 * @param former the inbound filters of earlier versions, which the session at the other server may still have
 * @param localPrefix stands in the topics of this cluster where {@code remotePrefix} stands in those of the server
 * @param qos the highest QoS in both directions, 0 or 1
 * @param retain whether messages keep their RETAIN flag
 * @param clientId at the other server
 * @param queuesQos0 whether outbound messages of QoS 0 wait during an outage
 * @param relays whether it also sends the messages that other bridges have brought
 */
public record Bridge(
        List<TopicFilter> inbound,
        List<TopicFilter> former,
        String localPrefix,
        String remotePrefix,
        Qos qos,
        boolean retain,
        ClientId clientId,
        Credentials credentials,
        boolean queuesQos0,
        boolean relays) {
    private static final Codec<List<TopicFilter>> FILTERS =
            Codec.TEXT.as(TopicFilter::new, TopicFilter::value).list();

    static final Codec<Bridge> FORMAT_4 = format(Codec.absent(true), Codec.absent(false));
    static final Codec<Bridge> FORMAT_5 = format(Codec.FLAG, Codec.FLAG);

    private static Codec<Bridge> format(Codec<Boolean> queuesQos0, Codec<Boolean> relays) {
        return Codec.record(
                Bridge.class,
                FILTERS,
                FILTERS,
                Codec.TEXT,
                Codec.TEXT,
                Codec.numbered("qos", List.of(Qos.values())),
                Codec.FLAG,
                Codec.TEXT.as(ClientId::new, ClientId::value),
                Codec.record(Credentials.class, Codec.TEXT, Codec.TEXT, Codec.TEXT, Codec.TEXT, Codec.TEXT),
                queuesQos0,
                relays);
    }

    /**
     * An empty text means that the bridge has none. Certificates and the key have the format PEM.
     *
     * @param trusted the certificates that may have signed that of the server; empty: those that Java trusts
     */
    public record Credentials(String user, String password, String trusted, String certificate, String key) {
        public static final Credentials NONE = new Credentials("", "", "", "", "");

        /** @throws GatewayException with the name of the setting, if it is not valid */
        public List<X509Certificate> trustedCertificates() {
            return certificates("trustedCertificates", trusted);
        }

        /** @throws GatewayException with the name of the setting, if it is not valid */
        public List<X509Certificate> chain() {
            return certificates("certificate", certificate);
        }

        /** @throws GatewayException with the name of the setting, if it is not the key of the certificate */
        public PrivateKey privateKey() {
            Path name = Path.of("key");
            return Pem.key(FileSnapshot.ofText(name, key), name, chain().get(0));
        }

        private static List<X509Certificate> certificates(String setting, String text) {
            Path name = Path.of(setting);
            return Pem.certificates(FileSnapshot.ofText(name, text), name);
        }

        /** Omits the secrets. */
        @Override
        public String toString() {
            return "user=" + user;
        }
    }

    public enum Phase {
        /** The first attempt of this gateway has no result yet. */
        CONNECTING,
        /** The server has answered the subscriptions too. */
        CONNECTED,
        DISCONNECTED
    }

    /**
     * @param received inbound messages that this gateway has stored since it took the bridge over
     * @param lastFailure stays after the bridge has recovered; null if there was none
     * @param limits what the server lacks or has shortened; null from a gateway of release 2.0.0
     */
    public record State(
            Phase phase,
            long sinceMillis,
            long received,
            @Nullable String lastFailure,
            long lastFailureAtMillis,
            @Nullable List<String> limits) {}

    public Bridge {
        inbound = List.copyOf(inbound);
        former = List.copyOf(former);
    }

    /** Whether a text begins like a filter of {@code mqttctl forwards bridge}. */
    public static boolean beginsWithDirection(String filter) {
        return filter.startsWith("in:") || filter.startsWith("out:") || filter.startsWith("both:");
    }

    /** The user property with which the bridge marks messages that could return to it. */
    public UserProperty mark() {
        return new UserProperty("mqttBridge", clientId.value());
    }

    public boolean hasMarked(Message message) {
        return message.properties().userProperties().contains(mark());
    }

    public Bridge withClientId(ClientId other) {
        return new Bridge(
                inbound, former, localPrefix, remotePrefix, qos, retain, other, credentials, queuesQos0, relays);
    }

    /** Returns the first outbound filter that overlaps an inbound filter, or null. */
    public @Nullable TopicFilter commonFilter(List<TopicFilter> outbound) {
        List<TopicFilter> fetched = inbound.stream()
                .map(filter -> new TopicFilter(localPrefix + filter.value().substring(remotePrefix.length())))
                .toList();
        return outbound.stream()
                .map(Tenant::local)
                .filter(filter -> fetched.stream().anyMatch(other -> FilterComparison.overlap(filter, other)))
                .findFirst()
                .orElse(null);
    }

    /** The message as the other server gets it; null if its topic lacks the prefix. */
    public @Nullable Message toRemote(Message message) {
        return moved(TenantMessages.local(message), localPrefix, remotePrefix, null);
    }

    /**
     * The message as this cluster stores it, in the tenant of the publisher. Null if no inbound filter chooses it, or its topic
     * lacks the prefix, or cannot be qualified.
     */
    public @Nullable Message toLocal(Message message, ClientId publisher) {
        Message local = fetches(message.topic()) ? moved(message, remotePrefix, localPrefix, publisher) : null;
        Tenant tenant = Tenant.of(publisher);
        return local == null
                        || Tenant.faultOfLocal(local.topic().value()) != null
                        || !TenantMessages.fits(tenant, local.topic())
                ? null
                : TenantMessages.into(tenant, local);
    }

    /** @param topic as the other server names it */
    public boolean fetches(TopicName topic) {
        return inbound.stream().anyMatch(filter -> filter.matches(topic));
    }

    /** The clients of the other server may neither set nor see the properties of AMQP. */
    private @Nullable Message moved(Message message, String from, String to, @Nullable ClientId publisher) {
        String topic = message.topic().value();
        String renamed = topic.startsWith(from) ? to + topic.substring(from.length()) : "";
        if (TopicName.fault(renamed) != null) {
            return null;
        }
        return new Message(
                        new TopicName(renamed),
                        message.payload(),
                        qos.min(message.qos()),
                        retain && message.retain(),
                        publisher)
                .with(message.properties()
                        .withUserProperties(
                                AmqpProperty.removeFrom(message.properties().userProperties())));
    }
}
