// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.cs.auth.Users;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.HomeFiles;
import org.apache.rocketmq.mqtt.launcher.process.Commands;
import org.apache.rocketmq.mqtt.launcher.users.PasswdRequests;
import org.apache.rocketmq.mqtt.launcher.users.UsersFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code mqtt.sh passwd [-f FILE] [-d] [--stdin] [--scram] USER}, which changes the file of users for
 * {@code auth=file}, and through the gateway a user of that name in the metadata. It reads the password from the terminal or the standard input, because other users of the host can
 * see the arguments of a process. Exit codes: 64 wrong usage, 1 other errors.
 */
@Command(name = "passwd")
public final class PasswdMain implements Callable<Integer> {

    @Option(names = "-f", paramLabel = "FILE")
    Path path = Path.of("conf/users");

    @Option(names = "--conf", hidden = true)
    Path configuration = Path.of("conf");

    @Option(names = "--home", hidden = true)
    Path home = Path.of(".");

    @Option(names = "-d")
    boolean delete;

    @Option(names = "--stdin")
    boolean fromInput;

    @Option(names = "--scram")
    boolean forScram;

    @Parameters(paramLabel = "USER")
    String user = "";

    public static void main(String[] args) {
        Commands.exit(new PasswdMain(), args);
    }

    @Override
    public Integer call() throws IOException {
        String fault = Users.nameFault(user);
        fault = fault == null && forScram ? Users.scramNameFault(user) : fault;
        if (fault != null) {
            System.err.println("passwd: user name: " + fault);
            return Commands.USAGE;
        }
        System.out.println(path + ": " + user + " " + (delete ? deleteUser() : setPassword()));
        return 0;
    }

    private String deleteUser() throws IOException {
        if (!passOn(new UsersFile(path).delete(user))) {
            throw new IllegalArgumentException(user + ": no such user in " + path);
        }
        return "deleted";
    }

    private String setPassword() throws IOException {
        byte[] password = fromInput ? passwordOfInput() : passwordOfTerminal();
        PasswordHash hash =
                forScram ? PasswordHash.ofScram(Host.system(), password) : PasswordHash.of(Host.system(), password);
        Arrays.fill(password, (byte) 0);
        return passOn(new UsersFile(path).put(user, hash)) ? "has a new password" : "added";
    }

    /** Tells the gateway, because a user in the metadata hides the file. Returns whether either had the user. */
    private boolean passOn(boolean wasInFile) throws IOException {
        PasswdRequests requests = PasswdRequests.of(nodeDirectory());
        if (!requests.isFor(path)) {
            if (wasInFile) {
                System.err.println(
                        "passwd: no gateway of " + home
                                + " has used this file, so only the file changes; for a user in the metadata, use mqttctl users");
            }
            return wasInFile;
        }
        if (!requests.isGatewayRunning()) {
            if (wasInFile || !delete) {
                var _ = requests.add(user, path, PasswdRequests.LATER);
                System.err.println("passwd: the gateway is stopped; a user in the metadata changes at its next start"
                        + (delete ? "" : ", unless it was removed there"));
            }
            return wasInFile;
        }
        return switch (requests.ask(user, path)) {
            case WAS_ABSENT -> wasInFile;
            case WAS_STORED -> true;
            case IS_OF_TENANT -> {
                if (!wasInFile && !delete) {
                    throw takeBack();
                }
                yield wasInFile;
            }
            case STAYS_REMOVED ->
                throw new IOException(
                        user + ": stays removed in the metadata (expected: repeat the command to add it)");
        };
    }

    /** A login finds the file first, so the new line would hide the user of the tenant. */
    private IllegalArgumentException takeBack() throws IOException {
        var _ = new UsersFile(path).delete(user);
        String[] parts = user.split(":", 2);
        return new IllegalArgumentException(user + ": the login of a user of the tenant " + parts[0]
                + " (expected: mqttctl --tenant " + parts[0] + " users add " + parts[1] + " -)");
    }

    /** A mistake in the configuration must not prevent a revocation. */
    private Path nodeDirectory() {
        try {
            return HomeFiles.load(configuration, home, System.getenv()).nodeDirectory();
        } catch (ConfigurationException e) {
            System.err.println("passwd: the configuration has a mistake, so nodeDirectory=data/node is assumed");
            return home.resolve("data/node");
        }
    }

    private static byte[] passwordOfInput() throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String line = checked(input.readLine());
        return (line.startsWith("\uFEFF") ? line.substring(1) : line) // a byte order mark
                .getBytes(StandardCharsets.UTF_8);
    }

    private static String checked(@Nullable String password) {
        if (password == null || password.isEmpty()) {
            throw new IllegalArgumentException("no password (expected: at least one character)");
        }
        return password;
    }

    /** Without a terminal, {@code System.console()} is null before Java 22, and later a console that reads nothing. */
    @SuppressWarnings("SystemConsoleNull")
    private static byte[] passwordOfTerminal() {
        Console console = System.console();
        if (console == null) {
            throw new IllegalArgumentException("no terminal to ask for the password (expected: one, or --stdin)");
        }
        char[] password = console.readPassword("password: ");
        char[] again = console.readPassword("once more: ");
        if (password == null || again == null || password.length == 0) {
            throw new IllegalArgumentException("no password (expected: at least one character)");
        }
        if (!Arrays.equals(password, again)) {
            throw new IllegalArgumentException("the passwords differ (expected: the same password twice)");
        }
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(CharBuffer.wrap(password));
        Arrays.fill(password, ' ');
        Arrays.fill(again, ' ');
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }
}
