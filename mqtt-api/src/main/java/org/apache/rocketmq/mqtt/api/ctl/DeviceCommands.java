// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for subscriptions of clients, replays, delayed messages, receipts and forwards. */
final class DeviceCommands {

    static final List<Command> ALL = List.of(
            Command.show(
                            "clients subscribe",
                            List.of("ID", "FILTER"),
                            "/clients/{id}/subscriptions",
                            List.of("qos", "reason"),
                            "subscribes a client, also before its first connection; a filter such as '$s/-15m/plant/#' starts a replay")
                    .with("PUT"),
            Command.show(
                            "clients unsubscribe",
                            List.of("ID", "FILTER"),
                            "/clients/{id}/subscriptions?filter={filter}",
                            List.of("reason"),
                            "ends a subscription or a replay of a client, with the messages that wait in it")
                    .with("DELETE"),
            Command.list(
                    "replays",
                    List.of(),
                    "/replays",
                    List.of("limit"),
                    List.of("client", "filter", "isLive", "messages", "storedAt", "gateway", "problem"),
                    "the replays of connected clients, and how far they are"),
            Command.list(
                    "delayed list",
                    List.of(),
                    "/delayed",
                    List.of("client", "prefix", "limit"),
                    List.of("dueAt", "message.topic", "message.publisher", "id", "message.payload"),
                    "messages that wait for their time, the next one first; --prefix: of their topics"),
            Command.show("delayed show", List.of("ID"), "/delayed/{id}", List.of(), "a delayed message"),
            Command.show(
                            "delayed cancel",
                            List.of("ID"),
                            "/delayed/{id}",
                            List.of("reason"),
                            "deletes a delayed message before it is published")
                    .with("DELETE"),
            Command.list(
                    "receipts list",
                    List.of(),
                    "/receipts",
                    List.of("limit"),
                    List.of("deadline", "topic", "client", "reference", "message"),
                    "messages whose receipt is awaited"),
            Command.show(
                    "receipts show",
                    List.of("ID"),
                    "/receipts/{id}",
                    List.of(),
                    "the receipts of the message with this id"),
            Command.list(
                    "forwards list",
                    List.of(),
                    "/forwards",
                    List.of(),
                    List.of(
                            "name",
                            "url",
                            "filters",
                            "bridge.inbound",
                            "bridge.state",
                            "gateway",
                            "behind",
                            "oldestAt",
                            "deadLetters",
                            "problem"),
                    "the HTTP receivers of messages, and the bridges; one without a gateway does not run"),
            Command.show(
                    "forwards show", List.of("NAME"), "/forwards/{name}", List.of(), "a forward, without its secrets"),
            Command.show(
                            "forwards save",
                            List.of("NAME", "URL", Command.FILTERS),
                            "/forwards/{name}",
                            List.of("mode", "batchSize", "maxRequests", "secretFile", "tokenFile", "reason"),
                            "adds or replaces a forward; --mode binary suits most receivers, and without a mode they get batches; secret and token stay unless the URL changes, and an empty file removes them")
                    .with("PUT")
                    .with(Command.Addition.MODE_WARNING),
            Command.show(
                            "forwards bridge",
                            List.of("NAME", "URL", Command.DIRECTED_FILTERS),
                            "/forwards/{name}",
                            List.of(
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
                                    "reason"),
                            "adds or replaces a bridge to an mqtt:// or mqtts:// URL, with filters such as out:a/#, in:b/# and both:c/#; login and certificates stay unless the URL changes")
                    .with("PUT")
                    .with(Command.Addition.BRIDGE_STATE),
            Command.show(
                            "forwards test",
                            List.of("NAME", Command.OPTIONAL_BODY),
                            "/forwards/{name}/test",
                            List.of("topic", "contentType", "reason"),
                            "sends a test message to the receiver and shows its answer; fails unless it is accepted")
                    .with("POST")
                    .with(Command.Addition.ACCEPTANCE),
            Command.show("forwards delete", List.of("NAME"), "/forwards/{name}", List.of("reason"), "deletes a forward")
                    .with("DELETE")
                    .with(Command.Addition.DELETED)
                    .confirmed("Delete the forward NAME, with its waiting messages?"),
            Command.show(
                            "forwards move",
                            List.of(Command.FORWARD),
                            "/clients/{id}/position",
                            List.of("to", "reason"),
                            "skips the waiting messages of a forward (--to now), or sends those since a time again")
                    .with("PUT")
                    .confirmed("Move the position of FORWARD?"),
            Command.list(
                    "forwards deadletters",
                    List.of(Command.FORWARD),
                    "/clients/{id}/deadletters",
                    List.of("limit"),
                    List.of("givenUpAt", "message.topic", "reason", "id"),
                    "messages that the receiver refused"),
            Command.show(
                            "forwards redeliver",
                            List.of(Command.FORWARD, "MESSAGE"),
                            "/clients/{id}/deadletters/{message}/redeliver",
                            List.of("reason"),
                            "sends a dead letter to the receiver again")
                    .with("POST"),
            Command.show(
                            "forwards redeliver-all",
                            List.of(Command.FORWARD),
                            "/clients/{id}/deadletters/redeliver",
                            List.of("reason"),
                            "sends the latest 1,000 dead letters of a forward again")
                    .with("POST")
                    .confirmed("Send all dead letters of FORWARD again?"));

    private DeviceCommands() {}
}
