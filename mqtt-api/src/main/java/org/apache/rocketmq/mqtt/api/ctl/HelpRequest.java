// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * A command line that is answered with a page of the help.
 *
 * @param subject the words that name a group or a command, and maybe its arguments; empty for the whole program
 */
record HelpRequest(List<String> subject, Kind kind) {

    static final String SHORT = "-h";
    private static final String LONG = "--help";
    private static final String COMMAND = "help";

    enum Kind {
        BY_COMMAND,
        BY_OPTION,
        /** The line has no words, or only the name of a group. */
        INCOMPLETE
    }

    static Optional<HelpRequest> in(List<String> line) {
        if (!line.isEmpty() && line.get(0).equals(COMMAND)) {
            return Optional.of(new HelpRequest(subjectOf(line.subList(1, line.size())), Kind.BY_COMMAND));
        }
        List<String> beforeEnd = line.stream()
                .takeWhile(word -> !word.equals(Syntax.END_OF_OPTIONS))
                .toList();
        if (beforeEnd.contains(LONG) || (beforeEnd.contains(SHORT) && !isShortAValue(line))) {
            return Optional.of(new HelpRequest(subjectOf(beforeEnd), Kind.BY_OPTION));
        }
        if (line.isEmpty() || (line.size() == 1 && isGroup(line.get(0)))) {
            return Optional.of(new HelpRequest(line, Kind.INCOMPLETE));
        }
        return line.size() == 2 && isGroup(line.get(0)) && line.get(1).equals(COMMAND)
                ? Optional.of(new HelpRequest(line.subList(0, 1), Kind.BY_OPTION))
                : Optional.empty();
    }

    private static boolean isGroup(String word) {
        return Commands.find(List.of(word)) == null && !Commands.verbsOf(word).isEmpty();
    }

    /** A payload or a password may begin with a dash, so {@code publish a -h} publishes. */
    private static boolean isShortAValue(List<String> line) {
        try {
            String command = Arguments.parse(line).command().words();
            return !String.join(" ", line).equals(command + " " + SHORT);
        } catch (UsageException e) { // the help is the better answer
            return false;
        }
    }

    private static List<String> subjectOf(List<String> line) {
        List<String> rest = new ArrayList<>(line);
        rest.removeAll(List.of(SHORT, LONG));
        rest.add(LONG); // an option at the end may lack its value
        try {
            return Syntax.parse(rest, new LinkedHashMap<>());
        } catch (UsageException e) { // a wrong option is a reason to ask for help
            return rest.stream().takeWhile(word -> !word.startsWith("-")).toList();
        }
    }

    /** @return the exit code */
    int answer(PrintStream out, PrintStream messages) {
        if (subject.isEmpty()) {
            out.print(kind == Kind.BY_COMMAND ? Help.everything() : Help.overview());
        } else {
            Optional<String> page = Help.of(subject);
            // A pipe that expects a list must not get the help instead.
            (kind == Kind.INCOMPLETE ? messages : out)
                    .print(page.or(() -> Help.of(subject.subList(0, 1))).orElseGet(Help::overview));
            if (page.isEmpty()) {
                messages.println("mqttctl: " + Printer.printable(Suggestions.noCommand(subject)));
            }
        }
        return kind == Kind.INCOMPLETE ? ExitCode.WRONG_USAGE : 0;
    }
}
