// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.net.URI;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.http.WebhookSecrets;

/** What gateways publish about their clients and themselves. */
final class EventKeys {
    private EventKeys() {}

    static final KeySection EVENTS = new KeySection(SERVICE, "Events and statistics");
    static final Key<Boolean> CLIENT_EVENTS = EVENTS.key("clientEvents", "false", Syntax.flag())
            .describe(
                    "Whether a RocketMQ topic records when clients connect, disconnect and subscribe, and dead letters; "
                            + "each event is a small message.");
    static final Key<String> CLIENT_EVENTS_TOPIC = EVENTS.key("clientEventsTopic", "MQTT_CLIENT_EVENTS", Syntax.topic())
            .describe("RocketMQ topic for these events, and for receipts; devices cannot use it.");
    static final Key<Boolean> STATISTICS = EVENTS.key("statistics", "true", Syntax.flag())
            .describe("Whether clients can subscribe to figures of the cluster below `$SYS/broker/`.");
    static final Key<Optional<URI>> WEBHOOK_URL = EVENTS.key(
                    "webhookUrl", "", AuthKeys.url("an http or https URL, or empty", url -> true))
            .describe("HTTP server that receives the events as CloudEvents; switches `clientEvents` on.");
    static final Key<String> WEBHOOK_SECRET = EVENTS.secret("webhookSecret", secret())
            .describe("Signs these requests, so that the server can check them; `whsec_` and Base64, or any text.");
    static final Key<String> WEBHOOK_TOKEN =
            EVENTS.secret("webhookToken", token()).describe("Sent to that server as `Authorization: Bearer`.");
    static final Key<Boolean> WEBHOOK_REQUIRE_PERMISSION = EVENTS.key(
                    "webhookRequirePermission", "false", Syntax.flag())
            .describe("Whether events wait until that server has permitted them, see docs/guides/events.md.");

    private static Syntax<String> token() {
        return new Syntax<>(WebhookSecrets.TOKEN, text -> Optional.of(text).filter(WebhookSecrets::isToken));
    }

    private static Syntax<String> secret() {
        return new Syntax<>(WebhookSecrets.SECRET, text -> Optional.of(text).filter(WebhookSecrets::isSecret));
    }
}
