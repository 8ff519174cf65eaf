// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for subscriptions of clients, replays, delayed messages, receipts and forwards. */
final class DeviceCommands {

    static final List<Command> ALL = List.of(
            Command.put("clients subscribe ID FILTER", "/clients/{id}/subscriptions")
                    .options("qos", "reason")
                    .help(
                            "subscribes a client, also before its first connection; a filter such as '$s/-15m/plant/#' starts a replay"),
            Command.delete("clients unsubscribe ID FILTER", "/clients/{id}/subscriptions?filter={filter}")
                    .options("reason")
                    .help("ends a subscription or a replay of a client, with the messages that wait in it"),
            Command.get("replays", "/replays")
                    .options("limit")
                    .columns("client", "filter", "isLive", "messages", "storedAt", "gateway", "problem")
                    .help("the replays of connected clients, and how far they are"),
            Command.get("delayed list", "/delayed")
                    .options("client", "prefix", "limit")
                    .columns("dueAt", "message.topic", "message.publisher", "id", "message.payload")
                    .help("messages that wait for their time, the next one first; --prefix: of their topics"),
            Command.get("delayed show ID", "/delayed/{id}").help("a delayed message"),
            Command.delete("delayed cancel ID", "/delayed/{id}")
                    .options("reason")
                    .help("deletes a delayed message before it is published"),
            Command.get("receipts list", "/receipts")
                    .options("limit")
                    .columns("deadline", "topic", "client", "reference", "message")
                    .help("messages whose receipt is awaited"),
            Command.get("receipts show ID", "/receipts/{id}").help("the receipts of the message with this id"),
            Command.get("forwards list", "/forwards")
                    .columns(
                            "name",
                            "url",
                            "filters",
                            "bridge.inbound",
                            "bridge.state",
                            "gateway",
                            "behind",
                            "oldestAt",
                            "deadLetters",
                            "problem")
                    .help("the HTTP receivers of messages, and the bridges; one without a gateway does not run"),
            Command.get("forwards show NAME", "/forwards/{name}").help("a forward, without its secrets"),
            Command.put("forwards save NAME URL " + Command.FILTERS, "/forwards/{name}")
                    .options("mode", "batchSize", "maxRequests", "secretFile", "tokenFile", "reason")
                    .help(
                            "adds or replaces a forward, and asks before it drops waiting messages; without --mode, a new one is binary, and a stored one keeps its mode; secret and token stay unless the URL changes, and an empty file removes them")
                    .with(Command.Addition.DIRECTION_WARNING),
            Command.put("forwards bridge NAME URL " + Command.DIRECTED_FILTERS, "/forwards/{name}")
                    .options(
                            "localPrefix",
                            "remotePrefix",
                            "qos",
                            "no-retain",
                            "no-queueQos0",
                            "relay",
                            "clientId",
                            "username",
                            "passwordFile",
                            "trustedCertificatesFile",
                            "certificateFile",
                            "keyFile",
                            "reason")
                    .help(
                            "adds or replaces a bridge to an mqtt:// or mqtts:// URL, with filters such as out:a/#, in:b/# and both:c/#, and asks before it drops waiting messages; login and certificates stay unless the URL changes")
                    .with(Command.Addition.BRIDGE_STATE),
            Command.post("forwards test NAME " + Command.OPTIONAL_BODY, "/forwards/{name}/test")
                    .options("topic", "contentType", "reason")
                    .help("sends a test message to the receiver and shows its answer; fails unless it is accepted")
                    .with(Command.Addition.ACCEPTANCE),
            Command.delete("forwards delete NAME", "/forwards/{name}")
                    .options("reason")
                    .help("deletes a forward")
                    .with(Command.Addition.DELETED)
                    .confirmed("Delete the forward NAME, with its waiting messages?"),
            Command.put("forwards move " + Command.FORWARD, "/clients/{id}/position")
                    .options("to", "reason")
                    .help("skips the waiting messages of a forward (--to now), or sends those since a time again")
                    .confirmed("Move the position of FORWARD?"),
            Command.get("forwards deadletters " + Command.FORWARD, "/clients/{id}/deadletters")
                    .options("limit")
                    .columns("givenUpAt", "message.topic", "reason", "id")
                    .help("messages that the receiver refused"),
            Command.post(
                            "forwards redeliver " + Command.FORWARD + " MESSAGE",
                            "/clients/{id}/deadletters/{message}/redeliver")
                    .options("reason")
                    .help("sends a dead letter to the receiver again"),
            Command.post("forwards redeliver-all " + Command.FORWARD, "/clients/{id}/deadletters/redeliver")
                    .options("reason")
                    .help("sends the latest 1,000 dead letters of a forward again")
                    .confirmed("Send all dead letters of FORWARD again?"),
            Command.get("webhook deadletters", "/clients/{id}/deadletters")
                    .options("limit")
                    .columns("givenUpAt", "reason", "id", "message.payload")
                    .help("events that the receiver refused"),
            Command.post("webhook redeliver MESSAGE", "/clients/{id}/deadletters/{message}/redeliver")
                    .options("reason")
                    .help("sends a dead letter to the receiver again"),
            Command.post("webhook redeliver-all", "/clients/{id}/deadletters/redeliver")
                    .options("reason")
                    .help("sends the latest 1,000 dead letters of the webhook again")
                    .confirmed("Send all dead letters of the webhook again?"));

    private DeviceCommands() {}
}
