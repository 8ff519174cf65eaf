// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import static org.apache.rocketmq.mqtt.api.ctl.ExitCode.FAILED;
import static org.apache.rocketmq.mqtt.api.ctl.ExitCode.NOT_FOUND;
import static org.apache.rocketmq.mqtt.api.ctl.ExitCode.NOT_REACHABLE;
import static org.apache.rocketmq.mqtt.api.ctl.ExitCode.WRONG_USAGE;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.rocketmq.mqtt.api.ctl.ApiClient.Answer;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.jspecify.annotations.Nullable;

/** Runs one command. Data goes to the standard output, everything else to the standard error. */
public record Ctl(ApiClient api, Login login, PrintStream out, PrintStream messages, Confirmation confirmation) {

    private static final int MAX_PAGE = 1_000;
    private static final String RANKED = "100";
    private static final String NONE_FOUND = "mqttctl: none found";

    /** Asks the user. */
    @FunctionalInterface
    public interface Confirmation {
        boolean isGiven(String question);
    }

    /** For the gateway that the environment names. */
    public static Ctl of(
            Map<String, String> environment, PrintStream out, PrintStream messages, Confirmation confirmation) {
        Environment given = new Environment(environment);
        return new Ctl(given.client(), given.login(), out, messages, confirmation);
    }

    /** @param server such as {@code http://127.0.0.1:9090} */
    public Ctl(String server, String token, PrintStream out, PrintStream messages, Confirmation confirmation) {
        this(
                new ApiClient(server, token, null),
                new Environment(Map.of("MQTT_ADMIN_URL", server)).login(),
                out,
                messages,
                confirmation);
    }

    /** @return the exit code */
    public int run(List<String> line) {
        try {
            return run(Arguments.parse(line));
        } catch (CommandException e) {
            return e.report(messages);
        }
    }

    /** @throws CommandException if the command ends without an answer of the gateway */
    int run(Arguments arguments) {
        try {
            if (arguments.command().addition() == Command.Addition.OTHER_GATEWAYS) {
                new OtherGateways(api).warn(arguments.values().get(0), messages);
            }
            return isConfirmed(arguments)
                    ? new Ctl(api.within(arguments.tenant()), login, out, messages, confirmation).send(arguments)
                    : FAILED;
        } catch (IOException e) {
            throw new CommandException(NOT_REACHABLE, api.describe(e));
        }
    }

    private boolean isConfirmed(Arguments arguments) {
        String question = arguments.command().question();
        if (question == null || arguments.isConfirmed()) {
            return true;
        }
        for (int i = 0; i < arguments.values().size(); i++) {
            question = question.replace(
                    arguments.command().parameters().get(i), arguments.values().get(i));
        }
        return confirmation.isGiven(question);
    }

    private int send(Arguments arguments) throws IOException {
        Command command = arguments.command();
        if (command.equals(Commands.IMPORT)) {
            return new Import(arguments, out, messages).run(api) ? 0 : FAILED;
        }
        if (command.equals(Commands.GENERATE_USERS)) {
            return new FleetUsers(arguments, out, messages).run(api) ? 0 : FAILED;
        }
        String path = command.words().startsWith("webhook ")
                ? command.path().replace("{id}", ApiClient.encode(Redelivery.WEBHOOK.value()))
                : command.path();
        boolean isQueue = command.parameters().contains(Command.QUEUE);
        if (isQueue || command.parameters().contains(Command.FORWARD)) {
            Answer found = api.send(
                    "GET",
                    (isQueue ? "/queues/" : "/forwards/")
                            + ApiClient.encode(arguments.values().get(0)),
                    null);
            if (isFailure(found)) {
                return exitCode(arguments, found);
            }
            JsonObject owner = isQueue ? found.body().getAsJsonObject("queue") : found.body();
            path = path.replace("{id}", ApiClient.encode(owner.get("session").getAsString()));
        }
        for (int i = 0;
                i < Math.min(arguments.values().size(), command.parameters().size());
                i++) {
            String name = command.parameters().get(i).toLowerCase(Locale.ROOT);
            path = path.replace(
                    "{" + name + "}", ApiClient.encode(arguments.values().get(i)));
        }
        return command.isList() ? list(arguments, path) : show(arguments, path);
    }

    private int show(Arguments arguments, String path) throws IOException {
        Command command = arguments.command();
        boolean isStrict = arguments.options().remove(Command.STRICT) != null;
        String reason = command.hasJsonBody() ? arguments.options().remove("reason") : null;
        String json = command.hasJsonBody() ? JsonBody.of(arguments) : null;
        String target = path
                + query(
                        path,
                        json == null ? arguments.options() : reason == null ? Map.of() : Map.of("reason", reason));
        Answer answer = Login.runs(command)
                ? login.run(arguments, api, messages)
                : api.send(
                        command.method(),
                        target,
                        json == null ? body(arguments) : json,
                        PublishWait.seconds(arguments.options()));
        if (isFailure(answer)
                && new JsonPrimitive(ApiException.Code.DROPS_MESSAGES.text())
                        .equals(answer.body().get("code"))) {
            String detail = answer.body().get("detail").getAsString();
            messages.println("mqttctl: " + Printer.printable(detail.split(" \\(expected", 2)[0]));
            if (!arguments.isConfirmed() && !confirmation.isGiven("Save it, and drop these messages?")) {
                return FAILED;
            }
            answer =
                    api.send(command.method(), target + query(target, Map.of(ApiException.DROP_WAITING, "true")), json);
        }
        boolean isTable = arguments.output().equals("table");
        if (isFailure(answer)) {
            int code = exitCode(arguments, answer);
            if (code == NOT_FOUND && isTable && command.addition() == Command.Addition.RECENT_EVENTS) {
                // the events tell why the client has gone
                new RecentEvents(api).print(path, new Printer(out));
            }
            return code;
        }
        JsonObject shown = isTable ? forPeople(arguments, answer.body()) : answer.body();
        warn(shown);
        if (isTable && command.addition() == Command.Addition.ONLY_TEXT) {
            out.writeBytes(shown.get("text").getAsString().getBytes(StandardCharsets.UTF_8));
            messages.println("mqttctl: revision " + shown.get("revision"));
        } else if (isTable && command.addition() == Command.Addition.DELETED) {
            out.println("deleted: " + Printer.printable(shown.get("name").getAsString()));
        } else if (isTable) {
            Printer printer = new Printer(out);
            printer.object(shown);
            if (shown.size() == 1 && shown.get("items") instanceof JsonArray items && items.isEmpty()) {
                messages.println(NONE_FOUND);
            }
            switch (command.addition()) {
                case NONE,
                        OTHER_GATEWAYS,
                        MARKS,
                        ONE_PAGE,
                        ONLY_TEXT,
                        ACCEPTANCE,
                        DIRECTION_WARNING,
                        BRIDGE_STATE,
                        SIZES,
                        DELETED -> {}
                case ATTENTION -> {
                    if (answer.body().has("sessions")) { // otherwise the lists would wait for the metadata in vain
                        new Attention(api).print(printer);
                    }
                }
                case RECENT_EVENTS -> new RecentEvents(api).print(path, printer);
            }
        } else {
            out.println(answer.body());
        }
        if (command.addition() == Command.Addition.DIRECTION_WARNING) {
            arguments.values().stream()
                    .skip(2)
                    .filter(Bridge::beginsWithDirection)
                    .forEach(filter -> messages.println("mqttctl: the filter " + Printer.printable(filter)
                            + " is taken literally (expected: no direction, which only a bridge has)"));
        }
        if (command.addition() == Command.Addition.BRIDGE_STATE) {
            messages.println("mqttctl: " + Printer.printable(Summary.ofBridge(shown)));
        }
        if (command.addition() == Command.Addition.ACCEPTANCE) {
            return shown.get("isAccepted").getAsBoolean() ? 0 : FAILED;
        }
        if (isStrict && !answer.body().get("verdict").getAsString().equals("ok")) {
            return FAILED;
        }
        String failure = PublishWait.failure(arguments.options(), shown);
        if (failure != null) {
            messages.println("mqttctl: " + Printer.printable(failure));
            return FAILED;
        }
        // A script may rely on the user at once, on any gateway.
        return path.startsWith("/users/") && shown.get("unreached") instanceof JsonArray missed && !missed.isEmpty()
                ? FAILED
                : 0;
    }

    private static JsonObject forPeople(Arguments arguments, JsonObject answer) {
        Command command = arguments.command();
        if (command.addition() == Command.Addition.ATTENTION) {
            return Summary.of(answer);
        }
        if (command.addition() == Command.Addition.SIZES) {
            return Summary.ofCluster(answer);
        }
        if (command.parameters().contains(Command.TEXT_FILE) && answer.get("warnings") instanceof JsonArray warnings) {
            warnings.asList().replaceAll(each -> new JsonPrimitive(withFileName(arguments, each.getAsString())));
        }
        return answer;
    }

    /** The gateway gets only the text of a file with rules, and names its lines as those of the stored rules. */
    private static String withFileName(Arguments arguments, String text) {
        if (!arguments.command().parameters().contains(Command.TEXT_FILE)) {
            return text;
        }
        String file = arguments.values().get(0);
        return text.replace("stored rules:", (file.equals("-") ? "standard input" : file) + ":");
    }

    /** Reads as many pages as necessary. */
    private int list(Arguments arguments, String path) throws IOException {
        Map<String, String> query = arguments.options();
        boolean isOnePage = arguments.command().addition() == Command.Addition.ONE_PAGE && !query.containsKey("limit");
        boolean isRanking = "behind".equals(query.get("sort")); // its pages are sorted one by one
        int wanted = limit(isRanking && !query.containsKey("limit") ? RANKED : query.remove("limit"));
        JsonArray all = new JsonArray();
        Answer answer;
        while (true) {
            if (arguments.command().options().contains("limit") && !isOnePage) {
                query.put("limit", Integer.toString(Math.min(MAX_PAGE, wanted - all.size())));
            }
            answer = api.send("GET", path + query(path, query), null);
            if (isFailure(answer)) {
                return exitCode(arguments, answer);
            }
            warn(answer.body());
            for (JsonElement item : answer.body().getAsJsonArray("items")) {
                if (arguments.output().equals("jsonl")) {
                    out.println(item);
                }
                all.add(item);
            }
            JsonElement next = answer.body().get("next");
            if (next != null && isOnePage) {
                messages.println("mqttctl: for older messages: --after " + Printer.printable(next.getAsString()));
            }
            if (answer.body().get("covers") instanceof JsonObject covers) {
                printCoverage(covers, next);
            }
            if (next == null || all.size() >= wanted || isOnePage || isRanking) {
                break;
            }
            query.put("after", next.getAsString());
        }
        if (arguments.output().equals("table")) {
            Printer printer = new Printer(out);
            printer.table(
                    all,
                    isRanking ? Commands.BACKLOG_COLUMNS : arguments.command().columns());
            if (all.isEmpty()) { // the headings stay, for scripts that skip the first line
                messages.println(NONE_FOUND);
            }
            RecentEvents.printDenials(answer.body(), printer);
            if (arguments.command().addition() == Command.Addition.MARKS) {
                printer.section(
                        "marks", answer.body().getAsJsonArray("marks"), List.of("at", "kind", "gateway", "from", "to"));
            }
        } else if (arguments.output().equals("json")) {
            out.println(all);
        }
        return 0;
    }

    private void printCoverage(JsonObject covers, @Nullable JsonElement next) {
        String connected = covers.get("connected").getAsBoolean() ? "the connected clients and " : "";
        messages.println("mqttctl: compared " + connected + covers.get("away").getAsInt() + " absent clients");
        if (covers.get("uncounted").getAsInt() > 0) {
            messages.println(
                    "mqttctl: " + covers.get("uncounted").getAsInt() + " absent clients are not counted completely");
        }
        if (next != null) {
            messages.println("mqttctl: for further absent clients: --after " + Printer.printable(next.getAsString()));
        }
    }

    private static int limit(@Nullable String option) {
        long limit = option == null ? Integer.MAX_VALUE : Long.parseLong(option);
        if (limit < 1) {
            throw new UsageException("--limit " + option + " (expected: at least 1)");
        }
        return (int) Math.min(limit, Integer.MAX_VALUE);
    }

    /** The argument for the body; {@code -} stands for the standard input. */
    private static @Nullable String body(Arguments arguments) throws IOException {
        int index = arguments.command().bodyIndex();
        if (index < 0 || index == arguments.values().size()) {
            return null;
        }
        String body = arguments.values().get(index);
        return body.equals("-") ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8) : body;
    }

    private static String query(String path, Map<String, String> options) {
        StringBuilder query = new StringBuilder();
        options.forEach((name, value) -> {
            boolean isNegated = name.startsWith("no-");
            query.append(query.isEmpty() && path.indexOf('?') < 0 ? '?' : '&')
                    .append(isNegated ? name.substring(3) : name)
                    .append('=')
                    .append(isNegated ? "false" : ApiClient.encode(value));
        });
        return query.toString();
    }

    private static boolean isFailure(Answer answer) {
        return answer.status() >= 400;
    }

    private int exitCode(Arguments arguments, Answer answer) {
        String detail = answer.body().get("detail") instanceof JsonPrimitive text
                ? withFileName(arguments, text.getAsString())
                : "status " + answer.status();
        messages.println("mqttctl: " + Printer.printable(detail));
        // Only the gateway knows some ranges, such as the longest delay.
        if (answer.status() == 400 && arguments.command().options().contains(detail.split(":", 2)[0])) {
            return WRONG_USAGE;
        }
        if (answer.status() == 401 && api.token().isEmpty() && detail.contains("Bearer")) {
            messages.println(
                    "mqttctl: sign in with mqttctl login NAME, set MQTT_ADMIN_TOKEN, or run as the user of the gateway");
        }
        return answer.status() == 404 ? NOT_FOUND : FAILED;
    }

    private void warn(JsonObject answer) {
        if (answer.get("silentBrokers") instanceof JsonArray brokers) {
            brokers.forEach(each ->
                    messages.println("mqttctl: broker " + Printer.printable(each.getAsString()) + " did not answer"));
        }
        if (answer.has("items")
                && answer.get("isComplete") instanceof JsonPrimitive complete
                && !complete.getAsBoolean()) {
            messages.println("mqttctl: there may be more than is shown");
        }
        if (answer.get("unreached") instanceof JsonArray unreached) {
            for (JsonElement each : unreached) {
                JsonObject gateway = each.getAsJsonObject();
                messages.println("mqttctl: gateway " + gateway.get("gateway").getAsString() + " did not answer: "
                        + Printer.printable(gateway.get("reason").getAsString()));
            }
        }
    }
}
