// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.ctl.Command.Addition;
import org.jspecify.annotations.Nullable;

/** All commands, with those of {@link DeviceCommands} and {@link QueueCommands}. */
final class Commands {

    private static final List<String> CLIENT_COLUMNS = List.of(
            "id",
            "state",
            "gateway",
            "connection.address",
            "connection.user",
            "connection.connectedAt",
            "connection.behind",
            "disconnectedAt");

    /** For the list that is sorted by the waiting messages. */
    static final List<String> BACKLOG_COLUMNS = List.of("id", "behind", "state", "gateway", "disconnectedAt");

    private static final List<String> MESSAGE_COLUMNS =
            List.of("storedAt", "message.topic", "message.publisher", "message.qos", "id", "message.payload");

    private static final List<Command> BASIC = List.of(
            Command.show("status", List.of(), "/overview", List.of(), "whether all is well, with totals")
                    .with(Addition.ATTENTION),
            Command.show(
                    "cluster",
                    List.of(),
                    "/cluster",
                    List.of(),
                    "memory and processors of the gateways, members of the metadata, brokers with their findings, and the webhook"),
            Command.list(
                            "charts",
                            List.of(),
                            "/charts",
                            List.of("period"),
                            List.of("at", "connections", "received", "sent", "storeMillis", "backlog", "discarded"),
                            "the figures of the last hour (or --period day, week), with restarts and drops of the connections")
                    .with(Addition.MARKS),
            Command.list(
                    "gateways",
                    List.of(),
                    "/gateways",
                    List.of(),
                    List.of("name", "host", "state", "version", "connections", "startedAt", "reason"),
                    "the gateways, including those that failed recently"),
            Command.show(
                            "gateways drain",
                            List.of("NAME"),
                            "/gateways/{name}/draining",
                            List.of(),
                            "disconnects the clients of a gateway and refuses new ones, until \"gateways resume\"")
                    .with("PUT")
                    .with(Addition.OTHER_GATEWAYS)
                    .confirmed("Disconnect all clients of NAME?"),
            Command.show("gateways resume", List.of("NAME"), "/gateways/{name}/draining", List.of(), "ends that")
                    .with("DELETE"),
            Command.list(
                    "fronts",
                    List.of(),
                    "/fronts",
                    List.of(),
                    List.of("name", "state", "version", "address", "connections", "links", "gateways", "lostAt"),
                    "the fronts, including those that were lost"),
            Command.show(
                            "fronts forget",
                            List.of("NAME"),
                            "/fronts/{name}",
                            List.of("reason"),
                            "tells the gateways that a lost front is gone for good")
                    .with("DELETE"),
            Command.show(
                            "brokers forget",
                            List.of("NAME"),
                            "/brokers/{name}",
                            List.of("reason"),
                            "tells the gateways that a broker was removed for good, with the messages that wait there")
                    .with("DELETE"),
            Command.list(
                    "clients list",
                    List.of(),
                    "/clients",
                    List.of("prefix", "state", "gateway", "user", "address", "sort", "after", "limit"),
                    CLIENT_COLUMNS,
                    "connected clients and stored sessions (--sort behind: those with the most waiting messages)"),
            Command.show(
                            "clients show",
                            List.of("ID"),
                            "/clients/{id}",
                            List.of(),
                            "connection, subscriptions and waiting messages of a client")
                    .with(Addition.RECENT_EVENTS),
            Command.list(
                    "clients diagnose",
                    List.of("ID"),
                    "/clients/{id}/diagnosis",
                    List.of("language"),
                    List.of("severity", "text", "advice"),
                    "what is wrong with a client, in words"),
            Command.list(
                            "clients messages",
                            List.of("ID"),
                            "/clients/{id}/messages",
                            List.of("direction", "after", "limit"),
                            MESSAGE_COLUMNS,
                            "the latest messages for a client, or those of it (--direction from)")
                    .with(Addition.ONE_PAGE),
            Command.list(
                    "clients events",
                    List.of("ID"),
                    "/clients/{id}/events",
                    List.of("limit"),
                    List.of("at", "kind", "gateway", "address", "reason", "otherAddress", "count", "detail"),
                    "recent connections of a client, why they ended, and what the rules denied"),
            Command.list(
                    "clients inflight",
                    List.of("ID"),
                    "/clients/{id}/inflight",
                    List.of(),
                    List.of("packetId", "qos", "state", "topic", "payloadBytes", "storedAt", "sentAt"),
                    "messages that were sent and not acknowledged"),
            Command.list(
                    "clients deadletters",
                    List.of("ID"),
                    "/clients/{id}/deadletters",
                    List.of("limit"),
                    List.of("givenUpAt", "message.topic", "reason", "id"),
                    "messages that were given up for a client"),
            Command.show(
                            "clients redeliver",
                            List.of("ID", "MESSAGE"),
                            "/clients/{id}/deadletters/{message}/redeliver",
                            List.of("reason"),
                            "delivers a dead letter to its client again")
                    .with("POST"),
            Command.show(
                            "clients redeliver-all",
                            List.of("ID"),
                            "/clients/{id}/deadletters/redeliver",
                            List.of("reason"),
                            "delivers the latest 1,000 dead letters of a client again")
                    .with("POST")
                    .confirmed("Deliver all dead letters of ID again?"),
            Command.show(
                            "clients disconnect",
                            List.of("ID"),
                            "/clients/{id}/connection",
                            List.of("no-will", "reason"),
                            "closes the connection; the client may connect again")
                    .with("DELETE"),
            Command.show(
                            "clients forget",
                            List.of("ID"),
                            "/clients/{id}",
                            List.of("reason"),
                            "disconnects a client and deletes its session")
                    .with("DELETE")
                    .confirmed("Delete the session of ID, with its subscriptions and waiting messages?"),
            Command.list(
                    "refusals",
                    List.of(),
                    "/refusals",
                    List.of("client", "address", "limit"),
                    List.of("count", "client", "address", "reason", "detail", "at"),
                    "connections that were refused in 10 minutes, the most frequent first"),
            Command.list(
                    "groups list",
                    List.of(),
                    "/groups",
                    List.of("limit"),
                    List.of("id", "members", "behind", "oldestAt", "arrivingPerSecond", "finishedPerSecond", "gateway"),
                    "shared groups, also those without connected members"),
            Command.show(
                    "groups show",
                    List.of("ID"),
                    "/groups/{id}",
                    List.of("language"),
                    "whether a group such as '$share/workers/orders/#' keeps up, and its members"),
            Command.show(
                            "groups move",
                            List.of("ID"),
                            "/groups/{id}/position",
                            List.of("to", "reason"),
                            "skips the waiting messages of a group (--to now), or delivers those since a time again")
                    .with("PUT")
                    .confirmed("Move the position of ID?"),
            Command.show(
                            "groups delete",
                            List.of("ID"),
                            "/groups/{id}",
                            List.of("reason"),
                            "deletes a group; members that are connected continue with new messages")
                    .with("DELETE")
                    .confirmed("Delete ID, with its waiting messages?"),
            Command.show(
                            "topics open",
                            List.of("NAME"),
                            "/open-topics/{name}",
                            List.of("reason"),
                            "lets devices reach a RocketMQ topic that no gateway has created, or that is younger than a backup")
                    .with("PUT"),
            Command.list(
                    "topics",
                    List.of(),
                    "/topics",
                    List.of("prefix", "limit"),
                    List.of("topic", "hasChildren", "messagesPerSecond", "subscriptions", "retained.payload"),
                    "the first level of the topics, or the one after a prefix such as plant/"),
            Command.list(
                            "messages list",
                            List.of("TOPIC"),
                            "/messages?topic={topic}",
                            List.of("after", "limit"),
                            MESSAGE_COLUMNS,
                            "the latest messages of a topic (--after: those before a time)")
                    .with(Addition.ONE_PAGE),
            Command.show(
                            "publish",
                            List.of("TOPIC", "BODY"),
                            "/publish?topic={topic}",
                            List.of(
                                    "qos",
                                    "retain",
                                    "responseTopic",
                                    "correlationData",
                                    "delaySeconds",
                                    "receipt",
                                    "wait",
                                    "timeoutSeconds"),
                            "publishes a message, and prints its id when it is stored; --receipt true asks for receipts; --wait receipt or answer fails unless the device confirms or answers")
                    .with("POST"),
            Command.show("messages show", List.of("ID"), "/messages/{id}", List.of(), "a stored message"),
            Command.show(
                    "messages why",
                    List.of("ID", "CLIENT"),
                    "/messages/{id}/deliveries?client={client}",
                    List.of(),
                    "why a client received a message, or did not"),
            Command.list(
                    "subscribers",
                    List.of("TOPIC"),
                    "/subscribers?topic={topic}",
                    List.of("limit"),
                    List.of("client", "filter", "qos", "gateway"),
                    "connected clients that receive the messages of a topic"),
            Command.list(
                    "top behind",
                    List.of(),
                    "/top/behind",
                    List.of("limit"),
                    List.of("value=waiting", "client", "gateway"),
                    "connected clients with the most waiting messages"),
            Command.list(
                    "top rate",
                    List.of(),
                    "/top/rate",
                    List.of("by", "limit"),
                    List.of("value=messagesPerSecond", "bytesPerSecond", "client", "gateway"),
                    "connected clients that publish most messages per second (or --by bytes), in the last minute"),
            Command.list(
                    "top reconnects",
                    List.of(),
                    "/top/reconnects",
                    List.of("by", "limit"),
                    List.of("value=connects", "withoutDisconnect", "client", "reason", "takeovers", "addresses"),
                    "clients that connected most often in 10 minutes (--by withoutDisconnect: and did not leave with a"
                            + " DISCONNECT); several addresses: several devices with one id"),
            Command.list(
                    "top denied",
                    List.of(),
                    "/top/denied",
                    List.of("limit"),
                    List.of("value=denials", "client", "last.action", "last.topic", "last.rule"),
                    "clients whose requests the rules denied in 10 minutes"),
            Command.list(
                    "retained list",
                    List.of(),
                    "/retained",
                    List.of("filter", "limit"),
                    List.of("topic", "qos", "payloadBytes", "publisher", "expiresAt"),
                    "retained messages"),
            Command.show(
                    "retained show",
                    List.of("TOPIC"),
                    "/retained/message?topic={topic}",
                    List.of(),
                    "a retained message with its payload"),
            Command.show(
                    "retained deleted",
                    List.of("TOPIC"),
                    "/retained/deleted?topic={topic}",
                    List.of(),
                    "the last retained message of a topic, also if a device has deleted it"),
            Command.show(
                            "retained delete",
                            List.of("TOPIC"),
                            "/retained/message?topic={topic}",
                            List.of("reason"),
                            "deletes a retained message; \"retained restore\" stores it again")
                    .with("DELETE"),
            Command.show(
                            "retained restore",
                            List.of("TOPIC", Command.OPTIONAL_BODY),
                            "/retained/message?topic={topic}",
                            List.of("reason"),
                            "restores the last retained message of a topic, or one that was printed with -o json")
                    .with("PUT"),
            Command.show(
                            "clients move",
                            List.of("ID"),
                            "/clients/{id}/position",
                            List.of("to", "reason"),
                            "skips waiting messages (--to now), or delivers those since a time again")
                    .with("PUT")
                    .confirmed("Disconnect ID and move its position?"),
            Command.list(
                    "traces list",
                    List.of(),
                    "/traces",
                    List.of(),
                    List.of("name", "client", "filter", "until", "steps", "dropped"),
                    "all traces"),
            Command.show(
                            "traces start",
                            List.of("NAME"),
                            "/traces/{name}",
                            List.of("client", "filter", "until"),
                            "records what happens to a client, or to the topics that match a filter, for an hour")
                    .with("PUT"),
            Command.list(
                    "traces show",
                    List.of("NAME"),
                    "/traces/{name}",
                    List.of("limit"),
                    List.of("at", "kind", "client", "topic", "qos", "packetId", "messageId", "detail", "gateway"),
                    "what a trace has recorded, the latest first"),
            Command.show(
                            "traces stop",
                            List.of("NAME"),
                            "/traces/{name}",
                            List.of("reason"),
                            "ends a trace and deletes what it has recorded")
                    .with("DELETE")
                    .confirmed("End the trace NAME, and delete what it has recorded?"),
            Command.list("bans list", List.of(), "/bans", List.of(), List.of("kind", "who", "until"), "all bans"),
            Command.show(
                            "bans add",
                            List.of("KIND", "WHO"),
                            "/bans/{kind}/{who}",
                            List.of("until", "reason"),
                            "bans a client, user or address, and disconnects it")
                    .with("PUT")
                    .confirmed("Ban the KIND WHO?"),
            Command.show("bans remove", List.of("KIND", "WHO"), "/bans/{kind}/{who}", List.of(), "ends a ban")
                    .with("DELETE"),
            Command.list(
                    "users list",
                    List.of(),
                    "/users",
                    List.of("prefix", "limit"),
                    List.of("name", "source", "missingOn"),
                    "the users of auth=file"),
            Command.show(
                            "users add",
                            List.of("NAME", Command.PASSWORD),
                            "/users/{name}",
                            List.of("scram", "reason"),
                            "adds a user for all gateways, or changes its password")
                    .with("PUT"),
            Command.show(
                            "users remove",
                            List.of("NAME"),
                            "/users/{name}",
                            List.of("useFile", "reason"),
                            "removes a user and ends its connections; with --useFile, a line in usersFile counts again")
                    .with("DELETE")
                    .confirmed("Remove the user NAME?"),
            Command.list(
                    "rules list",
                    List.of(),
                    "/rules",
                    List.of("gateway", "limit"),
                    List.of("line", "text", "warning", "isStored"),
                    "the access rules that are in use"),
            Command.show("rules get", List.of(), "/rules/stored", List.of(), "prints the stored rules")
                    .with(Command.Addition.ONLY_TEXT),
            Command.show(
                            "rules preview",
                            List.of(Command.TEXT_FILE),
                            "/rules/preview",
                            List.of(),
                            "which connected clients would lose a right by rules set with this file")
                    .with("POST"),
            Command.show(
                            "rules set",
                            List.of(Command.TEXT_FILE),
                            "/rules/stored",
                            List.of("revision", "reason"),
                            "replaces the stored rules of all gateways by those in a file (-: standard input)")
                    .with("PUT")
                    .confirmed("Replace the stored rules? Clients lose the subscriptions that the new ones forbid."),
            Command.show(
                    "rules check",
                    List.of("CLIENT", "ACTION", "TOPIC"),
                    "/rules/decision?client={client}&action={action}&topic={topic}",
                    List.of("user", "address", "qos", "retain"),
                    "whether a client may publish, subscribe, or consume, purge or delete a queue (ACTION), and by which rule"),
            Command.show(
                    "listeners",
                    List.of(),
                    "/listeners",
                    List.of("gateway"),
                    "authentication, listeners, and certificates with their expiry"),
            Command.list(
                    "settings",
                    List.of(),
                    "/settings",
                    List.of("gateway"),
                    List.of("key", "source", "value"),
                    "the settings in effect, without secrets"),
            Command.list(
                    "tokens list",
                    List.of(),
                    "/tokens",
                    List.of(),
                    List.of("name", "role", "expiresAt", "source"),
                    "tokens of the API"),
            Command.show(
                            "tokens create",
                            List.of("NAME"),
                            "/tokens/{name}",
                            List.of("role", "expiresAt"),
                            "creates a token (role: viewer, publisher, operator or admin), or replaces it")
                    .with("PUT"),
            Command.show(
                            "tokens delete",
                            List.of("NAME"),
                            "/tokens/{name}",
                            List.of("useFile"),
                            "deletes a token; with --useFile, a line in apiTokensFile counts again")
                    .with("DELETE"),
            Command.list(
                    "audit",
                    List.of(),
                    "/audit",
                    List.of("kind", "who", "text", "limit"),
                    List.of("at", "gateway", "who", "address", "action", "result", "reason", "count", "via"),
                    "changes (--kind change), publishes (publish), and sign-ins and refused requests (access)"));

    /** It sends many requests, and its options are not those of the route. */
    static final Command IMPORT = Command.show(
                    "import",
                    List.of(Command.FILES),
                    "/users/import",
                    List.of("hash", "salt", "partial", "overwrite", "print", "reason"),
                    "stores the users and rules in files of mosquitto or EMQX; --print users or rules only translates them")
            .with("POST");

    /** Like {@link #IMPORT}. */
    static final Command GENERATE_USERS = Command.show(
                    "users generate",
                    List.of("NAMES"),
                    "/users/import",
                    List.of("overwrite", "reason"),
                    "adds the users of a fleet from a file with a name in each line (-: standard input), and prints their random passwords")
            .with("POST");

    static final List<Command> ALL = Stream.of(
                    BASIC,
                    List.of(GENERATE_USERS, IMPORT),
                    DeviceCommands.ALL,
                    QueueCommands.ALL,
                    QuotaCommands.ALL,
                    TenantCommands.ALL,
                    OperatorCommands.ALL)
            .flatMap(List::stream)
            .toList();

    private Commands() {}

    /** The command with these first words; null if there is none. */
    static @Nullable Command find(List<String> words) {
        Command found = null;
        for (Command command : ALL) {
            List<String> name = List.of(command.words().split(" "));
            boolean isLonger =
                    found == null || command.words().length() > found.words().length();
            if (isLonger
                    && words.size() >= name.size()
                    && words.subList(0, name.size()).equals(name)) {
                found = command;
            }
        }
        return found;
    }
}
