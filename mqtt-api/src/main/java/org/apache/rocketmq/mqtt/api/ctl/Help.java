// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the pages of the help: an overview, one for each group and command, and one with everything. */
final class Help {

    private static final int WIDTH = 100;
    private static final int WIDEST_TERM = 30;
    private static final String USAGE = "usage: mqttctl COMMAND [ARGUMENT...] [--OPTION VALUE...]\n";

    /** The commands that begin with one word. */
    private record Group(String word, String about) {}

    private record Section(String heading, List<Group> groups) {
        Section(String heading, Group... groups) {
            this(heading, List.of(groups));
        }
    }

    private record Row(String term, String text) {}

    private static final List<Section> SECTIONS = List.of(
            new Section(
                    "Devices",
                    new Group("clients", "find, diagnose and disconnect clients, and manage their sessions"),
                    new Group("refusals", "who cannot connect, and why"),
                    new Group("top", "the clients that are slow, busy or denied, or that reconnect"),
                    new Group("traces", "record what happens to a client or a topic"),
                    new Group("groups", "the groups of shared subscriptions")),
            new Section(
                    "Messages",
                    new Group("publish", "send a message"),
                    new Group("topics", "the topic tree, its rates, and RocketMQ topics that devices may reach"),
                    new Group("subscribers", "who receives a topic"),
                    new Group("subscriptions", "search the subscriptions of connected or absent clients"),
                    new Group("backlog", "how many messages wait for absent clients"),
                    new Group("messages", "stored messages, and why a client did not get one"),
                    new Group("retained", "retained messages"),
                    new Group("delayed", "messages that wait for their time"),
                    new Group("receipts", "whether devices have confirmed a message"),
                    new Group("replays", "clients that read messages of the past"),
                    new Group("forwards", "HTTP receivers, and bridges to other MQTT servers"),
                    new Group("webhook", "events that the receiver of webhookUrl refused"),
                    new Group("queues", "the queues of AMQP clients")),
            new Section(
                    "Access of devices",
                    new Group("users", "the user names and passwords of devices"),
                    new Group("rules", "who may use which topics (ACL)"),
                    new Group("import", "take over users and rules from a CSV file, mosquitto or EMQX"),
                    new Group("bans", "keep a client, user or address out"),
                    new Group("quotas", "limits of users"),
                    new Group("tenants", "teams that have their own clients, topics and users")),
            new Section(
                    "Cluster",
                    new Group("status", "whether all is well"),
                    new Group("cluster", "the load of the gateways, the metadata and the brokers"),
                    new Group("charts", "the figures of the last hour, day or week"),
                    new Group("gateways", "list and drain gateways"),
                    new Group("fronts", "the processes that hold connections while gateways restart"),
                    new Group("brokers", "give up a RocketMQ broker"),
                    new Group("endpoints", "where clients connect"),
                    new Group("listeners", "the listeners, authentication and certificates of one gateway"),
                    new Group("settings", "the configuration in effect")),
            new Section(
                    "Access to the API",
                    new Group("login", "sign in"),
                    new Group("logout", "sign out"),
                    new Group("whoami", "your name and role"),
                    new Group("password", "change your password"),
                    new Group("operators", "the people who can sign in"),
                    new Group("tokens", "the tokens of programs"),
                    new Group("audit", "who has changed what")));

    /** The commands that ask no gateway. */
    private static final List<Group> OWN = List.of(
            new Group("help", "lists all commands with their options, or describes the one that follows"),
            new Group("completion", "prints a script for bash and zsh that completes commands and options"),
            new Group("version", "prints the version of this program, like --version"));

    private static final String COMMON = """

            options:  -o table|json|jsonl   format of the output
                      --yes                 answers questions with yes
                      --tenant NAME         works within a tenant, with the names that its clients use
                      -h, --help            describes a group or a command, with examples
                      --                    all that follows are arguments
            VALUE:    follows a space or "=", as in --limit=5
            TIME:     such as 2027-01-31T08:00:00Z, or a DURATION from now
            DURATION: such as 90s, 15m, 1h30m, 7d or 2w
            BODY:     - stands for the standard input, also as PASSWORD, URL, --secretFile or --tokenFile

            environment (default: the gateway of this installation):
              MQTT_ADMIN_URL          such as http://127.0.0.1:9090
              MQTT_ADMIN_TOKEN        token, or
              MQTT_ADMIN_TOKEN_FILE   file that contains it; both go before mqttctl login
              MQTT_ADMIN_CERTIFICATE  PEM file of the gateway's certificate

            exit codes: 1 failed, 3 gateway not reachable, 4 not found, 64 wrong usage
            """;

    private Help() {}

    /** All words with which a command begins, in the order of the overview. */
    static Set<String> firstWords() {
        return new LinkedHashSet<>(groups().map(Group::word).toList());
    }

    private static Stream<Group> groups() {
        return Stream.concat(SECTIONS.stream().flatMap(section -> section.groups.stream()), OWN.stream());
    }

    static String overview() {
        StringBuilder page = new StringBuilder(USAGE);
        for (Section section : SECTIONS) {
            page.append(table(section.heading, rowsOf(section.groups)));
        }
        return page + table("Other", rowsOf(OWN)) + """

                Examples:
                  mqttctl status
                  mqttctl clients show pump-7
                  mqttctl clients --help

                "mqttctl help" also names the environment variables and the exit codes.
                """;
    }

    private static List<Row> rowsOf(List<Group> groups) {
        return groups.stream()
                .map(group -> new Row("%-13s".formatted(group.word), group.about))
                .toList();
    }

    /** Each command has its options in one line, because scripts search this page. */
    static String everything() {
        StringBuilder page = new StringBuilder(USAGE);
        for (Section section : SECTIONS) {
            page.append("\n" + section.heading + ":\n");
            section.groups.stream()
                    .flatMap(group -> Commands.of(group.word).stream())
                    .forEach(command -> page.append("  " + command.usage() + "\n" + wrapped("      ", command.help())));
        }
        page.append("\nOther:\n");
        OWN.forEach(own -> page.append("  " + own.word + "\n" + wrapped("      ", own.about)));
        return page + COMMON;
    }

    /** The page of the command or group with which the words begin; empty if there is none. */
    static Optional<String> of(List<String> words) {
        Command command = Commands.find(words);
        if (command != null) {
            return Optional.of(of(command));
        }
        return groups().filter(group -> words.equals(List.of(group.word)))
                .findFirst()
                .map(Help::of);
    }

    private static String of(Group group) {
        List<Command> commands = Commands.of(group.word);
        if (commands.isEmpty()) {
            return "usage: mqttctl " + group.word + "\n\n" + sentence(group.about) + examples(group.word, 2);
        }
        return "usage: mqttctl " + group.word + " COMMAND [ARGUMENT...] [--OPTION VALUE...]\n\n"
                + sentence(group.about)
                + commands("Commands", commands)
                + examples(group.word, 3)
                + "\n\"mqttctl " + group.word + " COMMAND --help\" names the options of a command.\n";
    }

    private static String of(Command command) {
        List<Row> options = command.options().stream()
                .map(name -> Option.of(command, name))
                .map(option -> new Row(option.usage(), option.help()))
                .toList();
        List<Row> common = Stream.concat(
                        Stream.ofNullable(command.question()).map(asked -> new Row("--yes", "does not ask first")),
                        Stream.of(new Row("-o table|json|jsonl", "format of the output")))
                .toList();
        List<Command> below = Commands.of(command.words()).stream()
                .filter(other -> !other.equals(command))
                .toList();
        return "usage: mqttctl " + command.synopsis() + " [OPTION...]\n\n"
                + sentence(command.help())
                + table("Arguments", arguments(command))
                + table(
                        "Options",
                        Stream.concat(options.stream(), common.stream()).toList())
                + commands("Further commands", below)
                + examples(examplesOf(command));
    }

    /** Only those that their name does not explain. */
    private static List<Row> arguments(Command command) {
        return command.parameters().stream()
                .map(parameter -> new Row(
                        parameter,
                        switch (parameter) {
                            case Command.PASSWORD ->
                                "- asks for it, or reads the standard input; other users can see arguments";
                            case Command.BODY, Command.OPTIONAL_BODY -> "the text, or - for the standard input";
                            case Command.TEXT_FILE -> "a file in the syntax of aclFile, or - for the standard input";
                            case "NAMES" -> "a file with one name in each line, or - for the standard input";
                            case "LIMIT" -> "a number or unlimited; for bytes also such as 500MB";
                            case "MESSAGE" -> "an id from the list of dead letters";
                            case "KIND" ->
                                command.words().startsWith("bans") ? "client, user or address" : QuotaCommands.KINDS;
                            default -> "";
                        }))
                .filter(row -> !row.text.isEmpty())
                .toList();
    }

    private static String commands(String heading, List<Command> commands) {
        return table(
                heading,
                commands.stream()
                        .map(command -> new Row(command.synopsis(), command.help()))
                        .toList());
    }

    /** Command lines without the name of the program. */
    static List<String> examplesOf(Command command) {
        return allExamples()
                .filter(line -> command.equals(Commands.find(List.of(line.split(" ")))))
                .toList();
    }

    private static Stream<String> allExamples() {
        try (InputStream in = Objects.requireNonNull(Help.class.getResourceAsStream("examples.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String examples(String group, int most) {
        return examples(allExamples()
                .filter(line -> (line + " ").startsWith(group + " "))
                .limit(most)
                .toList());
    }

    private static String examples(List<String> lines) {
        StringBuilder text = new StringBuilder(lines.size() == 1 ? "\nExample:\n" : "\nExamples:\n");
        lines.forEach(line -> text.append("  mqttctl " + line + "\n"));
        return text.toString();
    }

    private static String sentence(String text) {
        return wrapped("", Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".");
    }

    /** Empty without rows. A very long term gets a line of its own. */
    private static String table(String heading, List<Row> rows) {
        int width = rows.stream()
                .mapToInt(row -> row.term.length())
                .filter(length -> length <= WIDEST_TERM)
                .max()
                .orElse(WIDEST_TERM);
        StringBuilder text = new StringBuilder(rows.isEmpty() ? "" : "\n" + heading + ":\n");
        for (Row row : rows) {
            boolean fits = row.term.length() <= width;
            text.append(fits ? "" : "  " + row.term + "\n");
            text.append(wrapped(("  %-" + width + "s  ").formatted(fits ? row.term : ""), row.text));
        }
        return text.toString();
    }

    /** Further lines are indented as far as the beginning is long. */
    private static String wrapped(String beginning, String text) {
        StringBuilder lines = new StringBuilder();
        String line = beginning;
        for (String word : text.split(" ", -1)) {
            if (line.length() + word.length() > WIDTH) {
                lines.append(line.stripTrailing()).append('\n');
                line = " ".repeat(beginning.length());
            }
            line += word + " ";
        }
        return lines + line.stripTrailing() + "\n";
    }
}
