// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.event;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts.Outcome;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** The JSON text of a receipt: see docs/guides/receipts.md. */
final class ReceiptJson {
    static final String TYPE = "receipt";

    /** The type and the tag in the events topic if a client has asked. A client can choose the reference of a service's order. */
    static final String TYPE_IF_CLIENT_ASKED = "clientReceipt";

    private static final String ASKING_CLIENT = "askingClient";

    /** Stands for the client in the topic of a receipt that names none. */
    private static final ClientId NOBODY = new ClientId("$none");

    private ReceiptJson() {}

    /** The same for a repetition. The client is null if none has answered. */
    static String idOf(ReceiptRequest request, @Nullable ClientId client, Outcome outcome) {
        String about = client == null ? outcome.result() : outcome.result() + ' ' + client;
        return request.messageId() + '-' + LmqNames.sha256(about).substring(0, 16);
    }

    /** The receipt as MQTT subscribers get it. */
    static Message of(Message about, @Nullable ClientId client, Outcome outcome, long atMillis, String gateway) {
        ReceiptRequest request = Objects.requireNonNull(about.properties().receipt());
        ClientId named = client == null ? about.topic().addressee() : client;
        JsonObject json = new JsonObject();
        json.addProperty("id", idOf(request, client, outcome));
        json.addProperty("type", TYPE);
        json.addProperty("result", outcome.result());
        if (!outcome.reason().isEmpty()) {
            json.addProperty("reason", outcome.reason());
        }
        if (outcome.reasonCode() != 0) {
            json.addProperty("reasonCode", outcome.reasonCode());
        }
        json.addProperty("reference", request.reference());
        json.addProperty("askedBy", about.publisher() == null ? "service" : "client");
        if (about.publisher() != null) {
            json.addProperty(ASKING_CLIENT, Tenant.local(about.publisher().value()));
        }
        json.addProperty("message", request.messageId());
        json.addProperty("topic", Tenant.local(about.topic().value()));
        if (named != null) {
            json.addProperty("client", Tenant.local(named.value()));
        }
        Tenant tenant = Tenant.of(about.topic());
        EventJson.add(json, tenant);
        json.addProperty("time", Instant.ofEpochMilli(atMillis).toString());
        json.addProperty("gateway", gateway);
        String unnamed = ClientTopics.topicOf(gateway, tenant.qualify(NOBODY), ClientTopics.RECEIPT);
        String topic = named == null ? unnamed : ClientTopics.topicOf(gateway, named, ClientTopics.RECEIPT);
        return new Message(
                new TopicName(TopicName.fault(topic) == null ? topic : unnamed),
                Payload.ofUtf8(json.toString()),
                Qos.AT_LEAST_ONCE,
                false,
                null);
    }

    static boolean isAskedByClient(JsonObject receipt) {
        return receipt.has(ASKING_CLIENT);
    }

    /** @param tag of a message in the events topic */
    static boolean isReceipt(@Nullable String tag) {
        return TYPE.equals(tag) || TYPE_IF_CLIENT_ASKED.equals(tag);
    }
}
