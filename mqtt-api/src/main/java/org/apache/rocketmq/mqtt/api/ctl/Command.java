// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command and the request that it sends.
 *
 * @param words name, for example {@code clients show}
 * @param parameters arguments after the name, in capitals, for the parameters of the path or the properties of the body
 * @param path below {@code /api/v1}, with parameters such as <code>{id}</code>
 * @param options names of further properties, for the query, or for the body if there is one
 * @param columns properties of the items of a list to show in a table; empty: the answer is a single object
 * @param question to confirm before the request; null: none is necessary
 * @param addition what the command shows besides the answer
 * @param help one sentence
 */
record Command(
        String words,
        List<String> parameters,
        String method,
        String path,
        List<String> options,
        List<String> columns,
        @Nullable String question,
        Addition addition,
        String help) {

    /** Results of further requests. */
    enum Addition {
        NONE,
        /** Below a table: how many clients need attention. */
        ATTENTION,
        /** Below a table: what recently happened to the client. */
        RECENT_EVENTS,
        /** Below a chart: restarts and drops. */
        MARKS,
        /** A list that goes back in time ends after its first page, unless it has a limit. */
        ONE_PAGE,
        /** Instead of a table: the property {@code text}, as the contents of a file. */
        ONLY_TEXT,
        /** The exit code tells the property {@code isAccepted}. */
        ACCEPTANCE,
        /** A warning if a filter begins like a direction of a bridge. */
        DIRECTION_WARNING,
        /** Before the question: a warning if no other gateway is ready. */
        OTHER_GATEWAYS,
        /** At the end: whether the bridge is connected. */
        BRIDGE_STATE,
        /** In a table: bytes as megabytes. */
        SIZES,
        /** Instead of a table: that the thing is deleted. */
        DELETED
    }

    /** The parameter that is the body of the request. */
    static final String BODY = "BODY";

    /** The parameter that is the property {@code password} of the body. */
    static final String PASSWORD = "PASSWORD";

    /** The file whose contents are the property {@code text} of the body. */
    static final String TEXT_FILE = "RULES";

    /** The name of a forward, which stands for the id of its session in the path. */
    static final String FORWARD = "FORWARD";

    /** The same for an AMQP queue. */
    static final String QUEUE = "QUEUE";

    /** One or more topic filters. Always the last parameter. */
    static final String FILTERS = "FILTER...";

    /** The same for a bridge: each begins with {@code in:}, {@code out:} or {@code both:}. */
    static final String DIRECTED_FILTERS = "DIRECTION:FILTER...";
    /** The same for files. */
    static final String FILES = "FILE...";

    /** Like {@link #BODY}, if the request is also valid without a body. Always the last parameter. */
    static final String OPTIONAL_BODY = "[BODY]";

    /** The option with which a verdict other than {@code ok} fails the command. It is not sent to the gateway. */
    static final String STRICT = "strict";

    /** @param usage the name in small letters, then the parameters, such as {@code clients show ID} */
    static Command get(String usage, String path) {
        return of(usage, "GET", path);
    }

    static Command put(String usage, String path) {
        return of(usage, "PUT", path);
    }

    static Command post(String usage, String path) {
        return of(usage, "POST", path);
    }

    static Command delete(String usage, String path) {
        return of(usage, "DELETE", path);
    }

    private static Command of(String usage, String method, String path) {
        List<String> all = List.of(usage.split(" "));
        int named = (int) all.stream()
                .takeWhile(word -> Character.isLowerCase(word.charAt(0)))
                .count();
        String words = String.join(" ", all.subList(0, named));
        List<String> parameters = all.subList(named, all.size());
        return new Command(words, parameters, method, path, List.of(), List.of(), null, Addition.NONE, "");
    }

    Command options(String... names) {
        return new Command(words, parameters, method, path, List.of(names), columns, question, addition, help);
    }

    Command columns(String... names) {
        return columns(List.of(names));
    }

    Command columns(List<String> names) {
        return new Command(words, parameters, method, path, options, names, question, addition, help);
    }

    Command help(String sentence) {
        return new Command(words, parameters, method, path, options, columns, question, addition, sentence);
    }

    /** @param asked question to confirm, in which the parameters are replaced */
    Command confirmed(String asked) {
        return new Command(words, parameters, method, path, options, columns, asked, addition, help);
    }

    Command with(Addition other) {
        return new Command(words, parameters, method, path, options, columns, question, other, help);
    }

    boolean isList() {
        return !columns.isEmpty();
    }

    /** Whether the options are the properties of a JSON body. Otherwise they belong to the query. */
    boolean hasJsonBody() {
        return (method.equals("PUT") || parameters.contains(TEXT_FILE)) && bodyIndex() < 0;
    }

    /** Index of the parameter that is the body; -1 if there is none. */
    int bodyIndex() {
        return Math.max(parameters.indexOf(BODY), parameters.indexOf(OPTIONAL_BODY));
    }

    boolean takes(int arguments) {
        return arguments == parameters.size()
                || (arguments > parameters.size() && parameters.stream().anyMatch(each -> each.endsWith("...")))
                || (arguments == parameters.size() - 1 && parameters.contains(OPTIONAL_BODY));
    }

    /** Whether the command only names what it shows, like {@code topics}. Then {@code topics list} is the same. */
    boolean isNoun() {
        return method.equals("GET") && parameters.isEmpty() && !words.contains(" ");
    }

    /** The name and the parameters. */
    String synopsis() {
        return (words + " " + String.join(" ", parameters)).strip();
    }

    String usage() {
        StringBuilder usage = new StringBuilder(synopsis());
        options.forEach(name -> usage.append(" [" + Option.of(this, name).usage() + "]"));
        return usage.toString();
    }
}
