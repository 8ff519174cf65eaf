// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads passwords from the terminal without showing them, or else one from each line of the standard input. */
final class PasswordPrompt {

    private final @Nullable Console terminal = terminal();
    private final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    /** Null if the input or the output is redirected. */
    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console then, unless a property chooses another kind
    static @Nullable Console terminal() {
        Console console = System.console();
        return console != null && console.isTerminal() ? console : null;
    }

    String read(String what) throws IOException {
        String line;
        if (terminal == null) {
            line = input.readLine();
        } else {
            char[] typed = terminal.readPassword("%s: ", what);
            line = typed == null ? null : new String(typed);
        }
        if (line == null) {
            throw new UsageException(what + ": missing (expected: a line on the standard input)");
        }
        return line;
    }

    String readNew() throws IOException {
        String password = read("new password");
        if (terminal != null && !password.equals(read("the same again"))) {
            throw new UsageException("the passwords differ (expected: the same twice)");
        }
        return password;
    }
}
