// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The program behind {@code bin/mqttctl}. */
public final class CtlMain {

    private CtlMain() {}

    public static void main(String[] arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        if (line.isEmpty() || line.get(0).equals("help") || line.contains("--help")) {
            System.out.print(help());
            System.exit(line.isEmpty() ? Ctl.WRONG_USAGE : 0);
        }
        if (line.equals(List.of("completion"))) {
            System.out.print(Syntax.completion());
            System.exit(0);
        }
        System.exit(run(line, System.getenv()));
    }

    private static int run(List<String> line, Map<String, String> environment) {
        try {
            if (line.contains("import") && Arguments.parse(line).options().containsKey("print")) {
                // a translation needs no gateway
                return new Ctl("", "", System.out, System.err, CtlMain::confirm).run(line);
            }
            return Ctl.of(environment, System.out, System.err, CtlMain::confirm).run(line);
        } catch (UsageException e) {
            System.err.println("mqttctl: " + e.getMessage());
            return Ctl.WRONG_USAGE;
        } catch (IOException e) {
            System.err.println("mqttctl: token: " + e);
            return Ctl.FAILED;
        }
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
        StringBuilder help = new StringBuilder("usage: mqttctl COMMAND [ARGUMENT...] [--OPTION VALUE...]\n\n");
        for (Command command : Commands.ALL) {
            help.append("  ")
                    .append(command.usage())
                    .append("\n      ")
                    .append(command.help())
                    .append('\n');
        }
        return help.append("""
              completion
                  prints a script for bash and zsh that completes commands and options
              --version
                  prints the version of this program

            options:  -o table|json|jsonl   format of the output
                      --yes                 answers questions with yes
                      --tenant NAME         works within a tenant, with the names that its clients use
                      --                    all that follows are arguments
            VALUE:    follows a space or "=", as in --limit=5
            BODY:     - stands for the standard input, also as PASSWORD, URL, --secretFile or --tokenFile

            environment (default: the gateway of this installation):
              MQTT_ADMIN_URL          such as http://127.0.0.1:9090
              MQTT_ADMIN_TOKEN        token, or
              MQTT_ADMIN_TOKEN_FILE   file that contains it; both go before mqttctl login
              MQTT_ADMIN_CERTIFICATE  PEM file of the gateway's certificate

            exit codes: 1 failed, 3 gateway not reachable, 4 not found, 64 wrong usage
            """).toString();
    }
}
