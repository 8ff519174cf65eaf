// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The program behind {@code bin/mqttctl}. */
public final class CtlMain {

    private CtlMain() {}

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.getenv(), utf8(FileDescriptor.out), utf8(FileDescriptor.err)));
    }

    /** {@link System#out} follows the locale, and a host may have none with UTF-8. */
    private static PrintStream utf8(FileDescriptor stream) {
        return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /** Java has replaced the bytes that it could not decode, so a ban or a rule would be for another name. */
    private static void requireUtf8(List<String> line) {
        for (int i = 0; i < line.size(); i++) {
            if (line.get(i).contains("\uFFFD")) { // not repeated, because it may be a password
                throw new UsageException("argument " + (i + 1)
                        + " cannot be read (expected: text in UTF-8, and a host with a locale such as C.UTF-8)");
            }
        }
    }

    /** Mistakes in the line are named first, so they need no gateway. Returns the exit code. */
    static int run(List<String> line, Map<String, String> environment, PrintStream out, PrintStream messages) {
        try {
            requireUtf8(line);
            Optional<HelpRequest> help = HelpRequest.in(line);
            if (help.isPresent()) {
                return help.get().answer(out, messages);
            }
            if (line.equals(List.of("completion"))
                    || line.equals(List.of("completion", "bash"))
                    || line.equals(List.of("completion", "zsh"))) {
                out.print(Syntax.completion());
                return 0;
            }
            Arguments arguments = Arguments.parse(line);
            if (arguments.values().contains(HelpRequest.SHORT) && !line.contains(Syntax.END_OF_OPTIONS)) {
                messages.println("mqttctl: -h is taken as an argument here; --help describes the command");
            }
            Ctl ctl = arguments.options().containsKey("print") // a translation needs no gateway
                    ? new Ctl("", "", out, messages, CtlMain::confirm)
                    : Ctl.of(environment, out, messages, CtlMain::confirm);
            return ctl.run(arguments);
        } catch (CommandException e) {
            return e.report(messages);
        } catch (OutOfMemoryError e) { // bin/mqttctl gives the JVM a small heap
            messages.println("mqttctl: out of memory (expected: a smaller file, or a list with --limit)");
            return ExitCode.FAILED;
        } catch (RuntimeException e) {
            messages.println("mqttctl: an answer or an input was not understood" + placeOf(e)
                    + " (expected: a gateway of this release; otherwise this is a bug, please report it)");
            return ExitCode.FAILED;
        }
    }

    /** For the report of a bug. */
    private static String placeOf(RuntimeException failure) {
        return Stream.of(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("org.apache.rocketmq."))
                .findFirst()
                .map(frame -> ", at " + frame.getFileName() + ":" + frame.getLineNumber())
                .orElse("");
    }

    /** From Java 22 on, there is a console without a terminal, which reads nothing. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean confirm(String question) {
        Console console = System.console();
        if (console == null) {
            throw new UsageException("no terminal to confirm (expected: --yes)");
        }
        String answer = console.readLine("%s [y/N] ", question);
        return answer != null && answer.strip().toLowerCase(Locale.ROOT).startsWith("y");
    }

    /** The text of {@code mqttctl help}. */
    public static String help() {
        return Help.everything();
    }
}
