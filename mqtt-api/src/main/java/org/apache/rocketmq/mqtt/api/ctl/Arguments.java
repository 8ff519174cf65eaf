// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The command line.
 *
 * @param values of the command's parameters, in their order
 * @param options by name, without dashes; flags have the value {@code true}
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
        Map<String, String> options = new LinkedHashMap<>();
        // loading picocli takes as long as the rest of a command
        boolean hasOptions = arguments.stream().anyMatch(argument -> argument.startsWith("-"));
        List<String> words = hasOptions ? Syntax.parse(arguments, options) : arguments;
        Command command = Commands.find(words);
        if (command == null) {
            throw new UsageException(String.join(" ", words) + ": no command (expected: one of mqttctl help)");
        }
        List<String> values = words.subList(command.words().split(" ").length, words.size());
        if (!command.takes(values.size())) {
            throw new UsageException(values.size() + " arguments (expected: mqttctl " + command.usage() + ")");
        }
        String output = options.getOrDefault("output", "table");
        if (!OUTPUTS.contains(output)) {
            throw new UsageException("output: " + output + " (expected: " + String.join(", ", OUTPUTS) + ")");
        }
        boolean isConfirmed = options.containsKey("yes");
        options.remove("output");
        options.remove("yes");
        String tenant = options.remove("tenant");
        for (String name : options.keySet()) {
            if (!command.options().contains(name)) {
                throw new UsageException("--" + name + " (expected: mqttctl " + command.usage() + ")");
            }
        }
        return new Arguments(command, values, options, output, isConfirmed, tenant);
    }
}
