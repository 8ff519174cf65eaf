// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Describes the {@link Commands} to picocli, which reads command lines and writes the completion for shells. */
final class Syntax {

    private static final String PROGRAM = "mqttctl";
    static final String END_OF_OPTIONS = "--";
    static final List<String> OF_ALL_COMMANDS = List.of("output", "yes", "tenant");

    private Syntax() {}

    /**
     * Separates options from words. An option may stand anywhere, also before the command, so one parser knows those of
     * all commands. That also starts faster than a parser for each command.
     *
     * @param options receives the options by name, also unknown ones
     * @return the name of the command and its arguments
     */
    static List<String> parse(List<String> line, Map<String, String> options) {
        CommandSpec syntax = CommandSpec.create().name(PROGRAM).interpolateVariables(false);
        syntax.parser()
                .expandAtFiles(false) // a payload may begin with @
                .unmatchedOptionsArePositionalParams(true) // or with a dash
                .posixClusteredShortOptionsAllowed(false)
                .overwrittenOptionsAllowed(true);
        Stream.concat(OF_ALL_COMMANDS.stream(), Commands.ALL.stream().flatMap(command -> command.options().stream()))
                .distinct()
                .forEach(name -> syntax.addOption(reading(name, options)));
        List<String> words = new ArrayList<>();
        int end = line.indexOf(END_OF_OPTIONS);
        int afterEnd = end < 0 ? 0 : line.size() - end - 1;
        syntax.addPositional(PositionalParamSpec.builder()
                .index("0..*")
                .parameterConsumer((rest, spec, command) -> {
                    String word = rest.pop();
                    if (word.startsWith("--") && rest.size() >= afterEnd) {
                        readUnknown(word, rest, options);
                    } else {
                        words.add(word);
                    }
                })
                .build());
        try {
            ParseResult result = new CommandLine(syntax).parseArgs(line.toArray(String[]::new));
            for (OptionSpec option : result.matchedOptions()) {
                if (Boolean.TRUE.equals(option.getValue())) {
                    options.put(option.longestName().substring(2), "true");
                }
            }
            return words;
        } catch (ParameterException e) {
            throw e.getCause() instanceof UsageException own ? own : new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static OptionSpec reading(String name, Map<String, String> options) {
        OptionSpec.Builder option = option(name);
        if (!Option.isFlag(name)) {
            option.parameterConsumer((rest, spec, command) -> options.put(name, valueOf(name, rest)));
        }
        return option.build();
    }

    /** The error can then name the options of the command, which may follow. */
    private static void readUnknown(String option, List<String> rest, Map<String, String> options) {
        String[] parts = option.substring(2).split("=", 2);
        options.put(parts[0], parts.length == 2 || rest.isEmpty() ? "" : valueOf(parts[0], rest));
    }

    /**
     * Any text is a value, also one that looks like an option.
     *
     * @param rest the remaining arguments, the next one last
     */
    private static String valueOf(String option, List<String> rest) {
        if (rest.isEmpty()) {
            throw new UsageException("--" + option + ": no value (expected: one)");
        }
        return rest.remove(rest.size() - 1);
    }

    private static OptionSpec.Builder option(String name) {
        if (name.equals("output")) {
            return OptionSpec.builder("-o", "--output").type(String.class).completionCandidates(Arguments.OUTPUTS);
        }
        return OptionSpec.builder("--" + name).type(Option.isFlag(name) ? boolean.class : String.class);
    }

    /** A script for bash and zsh that completes commands and options. */
    static String completion() {
        CommandSpec program = CommandSpec.create().name(PROGRAM);
        for (Command command : Commands.ALL) {
            CommandSpec syntax = program;
            for (String word : command.words().split(" ", -1)) {
                syntax = subcommand(syntax, word);
            }
            for (String name : command.options()) {
                List<String> choices = Option.of(command, name).value().choices();
                // The script names the list of choices by the label, so each option needs its own.
                OptionSpec.Builder option = option(name).paramLabel(name);
                syntax.addOption((choices.isEmpty() ? option : option.completionCandidates(choices)).build());
            }
            for (String name : OF_ALL_COMMANDS) {
                syntax.addOption(option(name).build());
            }
        }
        Help.firstWords().forEach(word -> subcommand(program, word));
        return AutoComplete.bash(PROGRAM, new CommandLine(program));
    }

    private static CommandSpec subcommand(CommandSpec parent, String word) {
        if (!parent.subcommands().containsKey(word)) {
            parent.addSubcommand(word, CommandSpec.create());
        }
        return Objects.requireNonNull(parent.subcommands().get(word)).getCommandSpec();
    }
}
