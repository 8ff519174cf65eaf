// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.api.ctl.ApiClient.Answer;
import org.apache.rocketmq.mqtt.api.imports.IoFailure;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that change the sign-in of this user at one URL.
 *
 * @param file keeps the secret between commands; only the user can read it
 * @param override the variable with a token that commands use in place of the sign-in; null if there is none
 */
record Login(Path file, @Nullable String override) {

    static boolean runs(Command command) {
        return List.of(OperatorCommands.LOGIN, OperatorCommands.LOGOUT, OperatorCommands.PASSWORD)
                .contains(command);
    }

    boolean exists() {
        return Files.exists(file);
    }

    String secret() {
        if (!exists()) {
            throw new UsageException("you are not signed in (expected: mqttctl login NAME)");
        }
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, file + ": " + IoFailure.of(e) + " (expected: your sign-in)");
        }
    }

    Answer run(Arguments arguments, ApiClient gateway, PrintStream messages) throws IOException {
        Command command = arguments.command();
        boolean isLogin = command.equals(OperatorCommands.LOGIN);
        ApiClient api =
                new ApiClient(gateway.server(), isLogin ? "" : secret(), gateway.certificate(), gateway.tenant());
        if (command.equals(OperatorCommands.LOGOUT)) {
            return forget(api.send(command.method(), command.path(), null));
        }
        if (override != null) {
            messages.println("mqttctl: " + override + " is set, and a token there goes before the sign-in");
        }
        PasswordPrompt prompt = new PasswordPrompt();
        JsonObject body = new JsonObject();
        body.addProperty("password", prompt.read("password"));
        if (isLogin) {
            body.addProperty("name", arguments.values().get(0));
        } else {
            body.addProperty("newPassword", prompt.readNew());
        }
        Answer answer = api.send(command.method(), command.path(), body.toString());
        if (answer.status() == HttpURLConnection.HTTP_OK) {
            keep(answer.body().remove("token").getAsString());
        }
        return answer;
    }

    private void keep(String secret) {
        try {
            Files.createDirectories(file.getParent());
            AtomicFile.writeSecret(file, secret.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UsageException(file + ": " + IoFailure.of(e)
                    + " (expected: HOME or XDG_CONFIG_HOME names a folder that can be written)");
        }
    }

    /** After a failure the file stays, so that the user can still end the sign-in. */
    private Answer forget(Answer answer) throws IOException {
        if (answer.status() != HttpURLConnection.HTTP_OK && answer.status() != HttpURLConnection.HTTP_UNAUTHORIZED) {
            return answer;
        }
        Files.delete(file);
        return new Answer(HttpURLConnection.HTTP_OK, new JsonObject());
    }
}
