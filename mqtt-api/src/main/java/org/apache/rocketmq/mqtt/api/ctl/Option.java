// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.apache.rocketmq.mqtt.api.ctl.OptionValue.NONE;
import static org.apache.rocketmq.mqtt.api.ctl.OptionValue.NUMBER;
import static org.apache.rocketmq.mqtt.api.ctl.OptionValue.oneOf;
import static org.apache.rocketmq.mqtt.api.ctl.OptionValue.text;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * An option of commands.
 *
 * @param scope the first words of the commands for which this description holds; empty: all others with this option
 */
record Option(String scope, String name, OptionValue value, String help) {

    private static final OptionValue NAME = text("NAME");
    private static final OptionValue ID = text("ID");
    private static final OptionValue TEXT = text("TEXT");
    private static final OptionValue FILE = text("FILE");

    /** The first description that fits counts. */
    private static final List<Option> ALL = List.of(
            in("rules check", "address", text("ADDRESS"), "of the client; default: that of its last connection"),
            of("address", text("ADDRESS"), "only this IP address, or a network such as 10.0.0.0/8"),
            of("adoptTopics", NONE, "allows a name with existing RocketMQ topics, or the name of a deleted tenant"),
            in(
                    "clients list",
                    "after",
                    TEXT,
                    "continues after this client id, or with the value that --sort behind has named"),
            of("after", OptionValue.PAST, "only messages before this time, or older than a duration such as 1h"),
            of("batchSize", NUMBER, "most messages in a request of the mode batched; default: 500"),
            of("bring", NONE, "copies the earlier messages of devices from the default topic, behind newer ones"),
            in("top rate", "by", oneOf("messages", "bytes"), "what is compared; default: messages"),
            of("by", oneOf("connects", "withoutDisconnect"), "what is compared; default: connects"),
            of("certificateFile", FILE, "the certificate of the bridge, in PEM"),
            of("client", ID, "only this client"),
            of("clientId", ID, "of the bridge at the other server"),
            of("contentType", TEXT, "the Content Type of the message"),
            of("correlationData", TEXT, "the Correlation Data of the message"),
            of("delaySeconds", OptionValue.SECONDS, "publishes so much later, such as 90 or 5m"),
            of("direction", oneOf("to", "from"), "messages to the client, or from it; default: to"),
            of("expiresAt", OptionValue.FUTURE, "when the token expires, or a duration such as 90d; default: never"),
            in("subscriptions", "filter", text("FILTER"), "only those that receive this topic, or one of this filter"),
            of("filter", text("FILTER"), "only topics that match, such as 'plant/#'"),
            in("clients", "gateway", NAME, "only clients of this gateway"),
            of("gateway", NAME, "default: the gateway that answers"),
            of("hash", text("KIND"), "plain, md5, sha, sha256, sha512, bcrypt, or such as pbkdf2:sha256:4096"),
            of("keyFile", FILE, "the private key of the bridge, in PEM"),
            of("kind", oneOf("change", "publish", "access"), "only entries of this kind"),
            of("language", oneOf("en", "zh-CN"), "of the findings; default: en"),
            of("limit", NUMBER, "most lines to show"),
            of("localPrefix", TEXT, "replaces the remote prefix in the topics here; ends with /"),
            of("maxRequests", NUMBER, "most requests on their way, 1 to 1000"),
            of(
                    "mode",
                    oneOf("binary", "structured", "batched"),
                    "the content mode of CloudEvents; default: as before, or binary"),
            of("no-queueQos0", NONE, "drops outbound messages of QoS 0 during an outage"),
            of("no-retain", NONE, "removes the RETAIN flag from the messages"),
            of("no-will", NONE, "does not publish the will of the client"),
            of("overwrite", NONE, "replaces stored passwords, and brings removed users back"),
            of("partial", NONE, "imports the rest if some lines cannot be translated"),
            of("passwordFile", FILE, "has the password for the other server in its first line"),
            of("period", OptionValue.period(), "default: hour"),
            in("clients", "prefix", TEXT, "only client ids that begin with it"),
            in("subscriptions", "prefix", TEXT, "only client ids that begin with it"),
            in("users", "prefix", TEXT, "only names that begin with it"),
            of("prefix", TEXT, "only topics that begin with it"),
            of("print", text("users|rules"), "prints the translation, and stores nothing"),
            in("forwards", "qos", oneOf("0", "1"), "the highest QoS in both directions; default: 1"),
            of("qos", oneOf("0", "1", "2"), "default: 1"),
            of("reason", TEXT, "why, for the audit log"),
            of("receipt", TEXT, "asks for receipts: true, or a text that they repeat"),
            of("relay", NONE, "also sends the messages that other bridges have brought"),
            of("remotePrefix", TEXT, "replaces the local prefix in the topics of the other server; ends with /"),
            of("responseTopic", text("TOPIC"), "the Response Topic of the message"),
            of("retain", NONE, "the message has the RETAIN flag"),
            of("revision", NUMBER, "fails unless the stored rules still have this revision"),
            of("role", oneOf("viewer", "publisher", "operator", "admin"), "see docs/reference/api.md"),
            of("salt", text("prefix|suffix|disable"), "where EMQX has put the salt; default: tries all"),
            of("scram", NONE, "lets the user also log in with SCRAM-SHA-256"),
            of("secretFile", FILE, "has the secret that signs the requests in its first line"),
            of("serverNames", text("NAMES"), "TLS server names, separated by commas"),
            of("sort", oneOf("id", "behind"), "behind: the most waiting messages first"),
            of("state", oneOf("connected", "away"), "only connected clients, or only absent ones"),
            of(Command.STRICT, NONE, "exit code 1 unless the verdict is ok"),
            of("text", TEXT, "only entries with this text in the action or the reason"),
            of("timeoutSeconds", OptionValue.SECONDS, "how long --wait waits, up to 5m; default: 10s"),
            of("to", OptionValue.POSITION, "now, a time, or how long ago, such as 1h"),
            of("tokenFile", FILE, "has the bearer token of the requests in its first line"),
            of("topic", text("TOPIC"), "of the message; default: made from the first filter"),
            of("trustedCertificatesFile", FILE, "authorities in PEM; default: those that Java trusts"),
            in("traces", "until", OptionValue.FUTURE, "the end, or a duration of up to 12h; default: 1h"),
            of("until", OptionValue.FUTURE, "the end, or a duration such as 1h or 7d; default: no end"),
            of("useFile", NONE, "lets a line with this name in the gateway's file count again"),
            in("rules check", "user", NAME, "of the client; default: that of its last connection"),
            of("user", NAME, "only this user"),
            of("username", NAME, "of the bridge at the other server"),
            of("wait", oneOf("receipt", "answer"), "fails unless the device confirms or answers in time"),
            of("who", NAME, "only entries of this person or token"));

    private static Option of(String name, OptionValue value, String help) {
        return new Option("", name, value, help);
    }

    private static Option in(String scope, String name, OptionValue value, String help) {
        return new Option(scope, name, value, help);
    }

    /** @throws IllegalStateException if the option has no description */
    static Option of(Command command, String name) {
        return named(name)
                .filter(option -> command.words().startsWith(option.scope))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("--" + name + " (expected: a line in Option.ALL)"));
    }

    /** Whether an option has no value. That is the same for all commands. */
    static boolean isFlag(String name) {
        return name.equals("yes") || named(name).anyMatch(option -> option.value.equals(NONE));
    }

    private static Stream<Option> named(String name) {
        return ALL.stream().filter(option -> option.name.equals(name));
    }

    /** Such as {@code --limit NUMBER}. */
    String usage() {
        return ("--" + name + " " + value.placeholder()).strip();
    }

    /** Translates what the user has typed into what the API takes. */
    String read(String typed, Instant now) {
        return value.reader()
                .apply(typed, now)
                .orElseThrow(
                        () -> new UsageException("--" + name + " " + typed + " (expected: " + value.expected() + ")"));
    }
}
