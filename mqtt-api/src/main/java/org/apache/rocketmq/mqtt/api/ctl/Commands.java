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
            Command.get("status", "/overview")
                    .options(Command.STRICT)
                    .help("whether all is well, with totals; with --strict, a warning or an error fails the command")
                    .with(Addition.ATTENTION),
            Command.get("cluster", "/cluster")
                    .help(
                            "memory and processors of the gateways, members of the metadata, brokers with their findings, and the webhook")
                    .with(Addition.SIZES),
            Command.get("charts", "/charts")
                    .options("period")
                    .columns("at", "connections", "received", "sent", "storeMillis", "backlog", "discarded")
                    .help(
                            "the figures of the last hour (or --period day, week), with restarts and drops of the connections")
                    .with(Addition.MARKS),
            Command.get("gateways", "/gateways")
                    .columns("name", "host", "state", "version", "connections", "startedAt", "reason")
                    .help("the gateways, including those that failed recently"),
            Command.put("gateways drain NAME", "/gateways/{name}/draining")
                    .help("disconnects the clients of a gateway and refuses new ones, until \"gateways resume\"")
                    .with(Addition.OTHER_GATEWAYS)
                    .confirmed("Disconnect all clients of NAME?"),
            Command.delete("gateways resume NAME", "/gateways/{name}/draining")
                    .help("lets a drained gateway accept clients again"),
            Command.get("fronts", "/fronts")
                    .columns("name", "state", "version", "address", "connections", "links", "gateways", "lostAt")
                    .help("the fronts, including those that were lost"),
            Command.delete("fronts forget NAME", "/fronts/{name}")
                    .options("reason")
                    .help("tells the gateways that a lost front is gone for good"),
            Command.delete("brokers forget NAME", "/brokers/{name}")
                    .options("reason")
                    .help("tells the gateways that a broker was removed for good, with the messages that wait there"),
            Command.get("clients list", "/clients")
                    .options("prefix", "state", "gateway", "user", "address", "sort", "after", "limit")
                    .columns(CLIENT_COLUMNS)
                    .help(
                            "connected clients and stored sessions (--sort behind: those with the most waiting messages)"),
            Command.get("clients show ID", "/clients/{id}")
                    .help("connection, subscriptions and waiting messages of a client")
                    .with(Addition.RECENT_EVENTS),
            Command.get("clients diagnose ID", "/clients/{id}/diagnosis")
                    .options("language")
                    .columns("severity", "text", "advice")
                    .help("what is wrong with a client, in words"),
            Command.get("clients messages ID", "/clients/{id}/messages")
                    .options("direction", "after", "limit")
                    .columns(MESSAGE_COLUMNS)
                    .help("the latest messages for a client, or those of it (--direction from)")
                    .with(Addition.ONE_PAGE),
            Command.get("clients events ID", "/clients/{id}/events")
                    .options("limit")
                    .columns("at", "kind", "gateway", "address", "reason", "otherAddress", "count", "detail")
                    .help("recent connections of a client, why they ended, and what the rules denied"),
            Command.get("clients inflight ID", "/clients/{id}/inflight")
                    .columns("packetId", "qos", "state", "topic", "payloadBytes", "storedAt", "sentAt")
                    .help("messages that were sent and not acknowledged"),
            Command.get("clients deadletters ID", "/clients/{id}/deadletters")
                    .options("limit")
                    .columns("givenUpAt", "message.topic", "reason", "id")
                    .help("messages that were given up for a client"),
            Command.post("clients redeliver ID MESSAGE", "/clients/{id}/deadletters/{message}/redeliver")
                    .options("reason")
                    .help("delivers a dead letter to its client again"),
            Command.post("clients redeliver-all ID", "/clients/{id}/deadletters/redeliver")
                    .options("reason")
                    .help("delivers the latest 1,000 dead letters of a client again")
                    .confirmed("Deliver all dead letters of ID again?"),
            Command.delete("clients disconnect ID", "/clients/{id}/connection")
                    .options("no-will", "reason")
                    .help("closes the connection; the client may connect again"),
            Command.delete("clients forget ID", "/clients/{id}")
                    .options("reason")
                    .help("disconnects a client and deletes its session")
                    .confirmed("Delete the session of ID, with its subscriptions and waiting messages?"),
            Command.get("refusals", "/refusals")
                    .options("client", "address", "limit")
                    .columns("count", "client", "address", "reason", "detail", "at")
                    .help("connections that were refused in 10 minutes, the most frequent first"),
            Command.get("groups list", "/groups")
                    .options("limit")
                    .columns("id", "members", "behind", "oldestAt", "arrivingPerSecond", "finishedPerSecond", "gateway")
                    .help("shared groups, also those without connected members"),
            Command.get("groups show ID", "/groups/{id}")
                    .options("language")
                    .help("whether a group such as '$share/workers/orders/#' keeps up, and its members"),
            Command.put("groups move ID", "/groups/{id}/position")
                    .options("to", "reason")
                    .help("skips the waiting messages of a group (--to now), or delivers those since a time again")
                    .confirmed("Move the position of ID?"),
            Command.delete("groups delete ID", "/groups/{id}")
                    .options("reason")
                    .help("deletes a group; members that are connected continue with new messages")
                    .confirmed("Delete ID, with its waiting messages?"),
            Command.put("topics open NAME", "/open-topics/{name}")
                    .options("bring", "reason")
                    .help("lets devices reach a RocketMQ topic, and get also its messages without an MQTT topic"),
            Command.delete("topics close NAME", "/open-topics/{name}")
                    .options("reason")
                    .help("keeps devices from a RocketMQ topic; their messages go to the default topic"),
            Command.get("topics", "/topics")
                    .options("prefix", "limit")
                    .columns("topic", "hasChildren", "messagesPerSecond", "subscriptions", "retained.payload")
                    .help("the first level of the topics, or the one after a prefix such as plant/"),
            Command.get("topics flow FILTER", "/topics/flow?filter={filter}")
                    .options("limit")
                    .help("the messages per second of a topic filter, and its busiest topics"),
            Command.get("messages list TOPIC", "/messages?topic={topic}")
                    .options("after", "limit")
                    .columns(MESSAGE_COLUMNS)
                    .help("the latest messages of a topic (--after: those before a time)")
                    .with(Addition.ONE_PAGE),
            Command.post("publish TOPIC BODY", "/publish?topic={topic}")
                    .options(
                            "qos",
                            "retain",
                            "responseTopic",
                            "correlationData",
                            "delaySeconds",
                            "receipt",
                            "wait",
                            "timeoutSeconds")
                    .help(
                            "publishes a message, and prints its id when it is stored; --receipt true asks for receipts; --wait receipt or answer fails unless the device confirms or answers"),
            Command.get("messages show ID", "/messages/{id}").help("a stored message"),
            Command.get("messages why ID CLIENT", "/messages/{id}/deliveries?client={client}")
                    .help("why a client received a message, or did not"),
            Command.get("subscribers TOPIC", "/subscribers?topic={topic}")
                    .options("limit")
                    .columns("client", "filter", "qos", "gateway")
                    .help("connected clients that receive the messages of a topic"),
            Command.get("subscriptions", "/subscriptions")
                    .options("filter", "prefix", "state", "limit")
                    .columns("client", "filter", "qos", "gateway")
                    .help("the subscriptions of connected clients, or of absent ones (--state away)"),
            Command.get("backlog", "/backlog/away").help("how many messages wait for absent clients"),
            Command.get("top behind", "/top/behind")
                    .options("limit")
                    .columns("value=waiting", "client", "gateway")
                    .help("connected clients with the most waiting messages"),
            Command.get("top rate", "/top/rate")
                    .options("by", "limit")
                    .columns("value=messagesPerSecond", "bytesPerSecond", "client", "gateway")
                    .help(
                            "connected clients that publish most messages per second (or --by bytes), in the last minute"),
            Command.get("top reconnects", "/top/reconnects")
                    .options("by", "limit")
                    .columns("value=connects", "withoutDisconnect", "client", "reason", "takeovers", "addresses")
                    .help(
                            "clients that connected most often in 10 minutes (--by withoutDisconnect: and did not leave with a"
                                    + " DISCONNECT); several addresses: several devices with one id"),
            Command.get("top denied", "/top/denied")
                    .options("limit")
                    .columns("value=denials", "client", "last.action", "last.topic", "last.rule")
                    .help("clients whose requests the rules denied in 10 minutes"),
            Command.get("retained list", "/retained")
                    .options("filter", "limit")
                    .columns("topic", "qos", "payloadBytes", "publisher", "expiresAt")
                    .help("retained messages"),
            Command.get("retained show TOPIC", "/retained/message?topic={topic}")
                    .help("a retained message with its payload"),
            Command.get("retained deleted TOPIC", "/retained/deleted?topic={topic}")
                    .help("the last retained message of a topic, also if a device has deleted it"),
            Command.delete("retained delete TOPIC", "/retained/message?topic={topic}")
                    .options("reason")
                    .help("deletes a retained message; \"retained restore\" stores it again"),
            Command.put("retained restore TOPIC " + Command.OPTIONAL_BODY, "/retained/message?topic={topic}")
                    .options("reason")
                    .help("restores the last retained message of a topic, or one that was printed with -o json"),
            Command.put("clients move ID", "/clients/{id}/position")
                    .options("to", "reason")
                    .help("skips waiting messages (--to now), or delivers those since a time again")
                    .confirmed("Disconnect ID and move its position?"),
            Command.get("traces list", "/traces")
                    .columns("name", "client", "filter", "until", "steps", "dropped")
                    .help("all traces"),
            Command.put("traces start NAME", "/traces/{name}")
                    .options("client", "filter", "until")
                    .help("records what happens to a client, or to the topics that match a filter, for an hour"),
            Command.get("traces show NAME", "/traces/{name}")
                    .options("limit")
                    .columns("at", "kind", "client", "topic", "qos", "packetId", "messageId", "detail", "gateway")
                    .help("what a trace has recorded, the latest first"),
            Command.delete("traces stop NAME", "/traces/{name}")
                    .options("reason")
                    .help("ends a trace and deletes what it has recorded")
                    .confirmed("End the trace NAME, and delete what it has recorded?"),
            Command.get("bans list", "/bans").columns("kind", "who", "until").help("all bans"),
            Command.put("bans add KIND WHO", "/bans/{kind}/{who}")
                    .options("until", "reason")
                    .help("bans a client, user or address, and disconnects it")
                    .confirmed("Ban the KIND WHO?"),
            Command.delete("bans remove KIND WHO", "/bans/{kind}/{who}").help("ends a ban"),
            Command.get("users list", "/users")
                    .options("prefix", "limit")
                    .columns("name", "source", "missingOn")
                    .help("the users of auth=file"),
            Command.put("users add NAME " + Command.PASSWORD, "/users/{name}")
                    .options("scram", "reason")
                    .help("adds a user for all gateways, or changes its password"),
            Command.delete("users remove NAME", "/users/{name}")
                    .options("useFile", "reason")
                    .help("removes a user and ends its connections; with --useFile, a line in usersFile counts again")
                    .confirmed("Remove the user NAME?"),
            Command.get("rules list", "/rules")
                    .options("gateway", "limit")
                    .columns("line", "text", "warning", "isStored")
                    .help("the access rules that are in use"),
            Command.get("rules get", "/rules/stored")
                    .help("prints the stored rules")
                    .with(Command.Addition.ONLY_TEXT),
            Command.post("rules preview " + Command.TEXT_FILE, "/rules/preview")
                    .help("which connected clients would lose a right by rules set with this file"),
            Command.put("rules set " + Command.TEXT_FILE, "/rules/stored")
                    .options("revision", "reason")
                    .help("replaces the stored rules of all gateways by those in a file (-: standard input)")
                    .confirmed("Replace the stored rules? Clients lose the subscriptions that the new ones forbid."),
            Command.get(
                            "rules check CLIENT ACTION TOPIC",
                            "/rules/decision?client={client}&action={action}&topic={topic}")
                    .options("user", "address", "qos", "retain")
                    .help(
                            "whether a client may publish, subscribe, or consume, purge or delete a queue (ACTION), and by which rule"),
            Command.get("listeners", "/listeners")
                    .options("gateway")
                    .help("authentication, listeners, and certificates with their expiry"),
            Command.get("endpoints", "/endpoints")
                    .columns("gateway", "listener.name", "listener.url", "listener.tenant", "authentication")
                    .help("where clients connect: the listeners of all gateways"),
            Command.get("settings", "/settings")
                    .options("gateway")
                    .columns("key", "source", "value", "note")
                    .help("the settings in effect, without secrets"),
            Command.get("tokens list", "/tokens")
                    .columns("name", "role", "expiresAt", "source")
                    .help("tokens of the API"),
            Command.put("tokens create NAME", "/tokens/{name}")
                    .options("role", "expiresAt")
                    .help("creates a token (role: viewer, publisher, operator or admin), or replaces it"),
            Command.delete("tokens delete NAME", "/tokens/{name}")
                    .options("useFile")
                    .help("deletes a token; with --useFile, a line in apiTokensFile counts again"),
            Command.get("audit", "/audit")
                    .options("kind", "who", "text", "limit")
                    .columns("at", "gateway", "who", "address", "action", "result", "reason", "count", "via")
                    .help("changes (--kind change), publishes (publish), and sign-ins and refused requests (access)"));

    /** It sends many requests, and its options are not those of the route. */
    static final Command IMPORT = Command.post("import " + Command.FILES, "/users/import")
            .options("hash", "salt", "partial", "overwrite", "print", "reason")
            .help(
                    "stores the users and rules in files of mosquitto or EMQX, or in a CSV file with the header username,password; --print users or rules only translates them");

    /** Like {@link #IMPORT}. */
    static final Command GENERATE_USERS = Command.post("users generate NAMES", "/users/import")
            .options("overwrite", "reason")
            .help(
                    "adds the users of a fleet from a list of names, such as a column of a spreadsheet, and prints their random passwords");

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

    /** The commands of a group: {@code topics} finds {@code topics} and {@code topics flow}. */
    static List<Command> of(String group) {
        return ALL.stream()
                .filter(command -> (command.words() + " ").startsWith(group + " "))
                .toList();
    }

    /** The second words of the commands with this first one. */
    static List<String> verbsOf(String group) {
        return of(group).stream()
                .filter(command -> !command.words().equals(group))
                .map(command -> command.words().substring(group.length() + 1))
                .toList();
    }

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
