// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;

/** The commands for AMQP queues. */
final class QueueCommands {

    static final List<Command> ALL = List.of(
            Command.get("queues list", "/queues")
                    .options("limit")
                    .columns("name", "consumers", "waiting", "unacknowledged", "deadLetters", "bindings")
                    .help("the queues that AMQP clients have declared"),
            Command.get("queues show NAME", "/queues/{name}").help("a queue, and the connections of its consumers"),
            Command.delete("queues purge NAME", "/queues/{name}/messages")
                    .options("reason")
                    .help("drops the waiting messages of a queue")
                    .confirmed("Drop the waiting messages of the queue NAME?"),
            Command.delete("queues delete NAME", "/queues/{name}")
                    .options("reason")
                    .help("deletes a queue and cancels its consumers")
                    .confirmed("Delete the queue NAME, with its bindings and messages?"),
            Command.get("queues deadletters " + Command.QUEUE, "/clients/{id}/deadletters")
                    .options("limit")
                    .columns("givenUpAt", "message.topic", "reason", "id")
                    .help("messages that consumers rejected"),
            Command.post(
                            "queues redeliver " + Command.QUEUE + " MESSAGE",
                            "/clients/{id}/deadletters/{message}/redeliver")
                    .options("reason")
                    .help("puts a dead letter into its queue again"),
            Command.post("queues redeliver-all " + Command.QUEUE, "/clients/{id}/deadletters/redeliver")
                    .options("reason")
                    .help("puts the latest 1,000 dead letters into their queue again")
                    .confirmed("Deliver all dead letters of QUEUE again?"));

    private QueueCommands() {}
}
