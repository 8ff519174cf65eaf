// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line.
 *
 * @param values of the command's parameters, in their order
 * @param options by name, without dashes, as the API takes them; flags have the value {@code true}
 * @param output table, json or jsonl
 * @param isConfirmed whether questions are answered with yes
 * @param tenant within which the command works; null: that of the caller
 */
record Arguments(
        Command command,
        List<String> values,
        Map<String, String> options,
        String output,
        boolean isConfirmed,
        @Nullable String tenant) {

    static final List<String> OUTPUTS = List.of("table", "json", "jsonl");

    /** @throws UsageException with the wrong argument */
    static Arguments parse(List<String> arguments) {
        return parse(arguments, InstantSource.system());
    }

    /** @param clock durations count from its time */
    static Arguments parse(List<String> arguments, InstantSource clock) {
        Map<String, String> options = new LinkedHashMap<>();
        // loading picocli takes as long as the rest of a command
        boolean hasOptions = arguments.stream().anyMatch(argument -> argument.startsWith("-"));
        List<String> words = hasOptions ? Syntax.parse(arguments, options) : arguments;
        Command command = Commands.find(words);
        if (command == null) {
            throw new UsageException(Suggestions.noCommand(words));
        }
        String output = options.getOrDefault("output", "table");
        if (!OUTPUTS.contains(output)) {
            throw new UsageException("output: " + output + " (expected: " + String.join(", ", OUTPUTS) + ")");
        }
        boolean isConfirmed = options.containsKey("yes");
        String tenant = options.get("tenant");
        Syntax.OF_ALL_COMMANDS.forEach(options::remove);
        // before the arguments are counted, because an unknown option may have taken one as its value
        for (String name : options.keySet()) {
            if (!command.options().contains(name)) {
                throw new UsageException("--" + name + ": no option of " + command.words() + " "
                        + advice(command, optionLike(name, command)));
            }
        }
        List<String> values = valuesOf(command, words);
        Instant now = clock.instant();
        options.replaceAll((name, typed) -> Option.of(command, name).read(typed, now));
        return new Arguments(command, values, options, output, isConfirmed, tenant);
    }

    private static List<String> valuesOf(Command command, List<String> words) {
        List<String> values = words.subList(command.words().split(" ").length, words.size());
        List<String> parameters = command.parameters();
        if (command.takes(values.size())) {
            return values;
        } else if (values.equals(List.of("list")) && command.isNoun()) {
            return List.of();
        } else if (values.size() < parameters.size()) {
            List<String> missing = new ArrayList<>(parameters.subList(values.size(), parameters.size()));
            missing.remove(Command.OPTIONAL_BODY);
            throw new UsageException(command.words() + ": " + String.join(" and ", missing)
                    + (missing.size() == 1 ? " is" : " are") + " missing " + advice(command, Optional.empty()));
        }
        Optional<String> meant = values.stream()
                .filter(value -> value.matches("-[a-zA-Z]+"))
                .flatMap(value -> optionLike(value.substring(1), command).stream())
                .findFirst()
                .or(() -> Suggestions.command(words)
                        .filter(other -> other.startsWith(command.words() + " "))
                        .map(other -> "mqttctl " + other));
        // The values are not repeated, because one may be a part of a password.
        throw new UsageException(command.words() + ": "
                + (parameters.isEmpty() ? "takes no arguments " : "too many arguments ") + advice(command, meant));
    }

    private static Optional<String> optionLike(String typed, Command command) {
        List<String> known = Stream.concat(command.options().stream(), Syntax.OF_ALL_COMMANDS.stream())
                .toList();
        return Suggestions.nearest(typed, known).map(name -> "--" + name);
    }

    private static String advice(Command command, Optional<String> meant) {
        return meant.map(text -> "(did you mean " + text + "?)").orElse("(expected: mqttctl " + command.usage() + ")");
    }
}
