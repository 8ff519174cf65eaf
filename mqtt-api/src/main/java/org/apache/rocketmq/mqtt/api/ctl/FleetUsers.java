// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.apache.rocketmq.mqtt.api.imports.Secret;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/**
 * The command {@code users generate}. A slow hash protects passwords that can be guessed, and costs a fleet minutes when it
 * returns. These passwords have 131 random bits, so salted SHA-256 is enough. The gateway gets only the hashes. Used once.
 */
final class FleetUsers {

    /** No shell, URL or command of a modem needs an escape for them. */
    private static final String CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static final Pattern OUTER_SPACES = Pattern.compile("^\\h+|\\h+$");

    private static final int PASSWORD_LENGTH = 22;
    private static final int SALT_LENGTH = 12;

    private final Arguments arguments;
    private final PrintStream out;
    private final PrintStream messages;
    private final SecureRandom random = new SecureRandom();

    /** Of the users that are not stored yet. */
    private final Map<String, String> passwords = new HashMap<>();

    private long printed;

    private record Name(String place, String text) {}

    FleetUsers(Arguments arguments, PrintStream out, PrintStream messages) {
        this.arguments = arguments;
        this.out = out;
        this.messages = messages;
    }

    /** @return whether each name has got a password */
    boolean run(ApiClient api) throws IOException {
        if (!arguments.output().equals("table")) {
            throw new UsageException(
                    "--output: " + arguments.output() + " (expected: none, this command prints lines NAME:PASSWORD)");
        }
        List<Name> names = namesIn(arguments.values().get(0));
        ImportCalls calls = new ImportCalls(api, arguments.options().get("reason"));
        try (ProgressBar progress = new ProgressBar(messages, names.size())) {
            UserUpload upload = new UserUpload(
                    calls, arguments.options().containsKey("overwrite"), progress, this::tell, this::print);
            names.forEach(name -> upload.add(newUser(name)));
            boolean unused = upload.finish(new JsonObject());
        } catch (ImportCalls.RefusedException e) {
            tell(String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            tell(incomplete());
            throw e.getCause();
        }
        tell(printed + " of " + names.size() + " names have got a password");
        return printed == names.size();
    }

    private static List<Name> namesIn(String file) {
        List<Name> names = new ArrayList<>();
        Set<String> known = new HashSet<>();
        List<String> lines = JsonBody.textOf(file)
                .lines()
                .map(line -> OUTER_SPACES.matcher(line).replaceAll(""))
                .toList();
        for (int i = 0; i < lines.size(); i++) {
            Name name = new Name(file + ":" + (i + 1), lines.get(i));
            if (name.text.isEmpty() || name.text.startsWith("#")) {
                continue;
            }
            if (name.text.contains(":")) { // not repeated, because it may be a line with a password
                throw new UsageException(name.place + ": a colon (expected: only a name; for a tenant, --tenant)");
            }
            if (!known.add(name.text)) {
                throw new UsageException(name.place + ": " + name.text + " again (expected: each name once)");
            }
            names.add(name);
        }
        if (names.isEmpty()) {
            throw new UsageException(file + ": no names (expected: one in each line)");
        }
        return names;
    }

    private ImportedUser newUser(Name name) {
        String password = randomText(PASSWORD_LENGTH);
        String salt = randomText(SALT_LENGTH);
        passwords.put(name.text, password);
        Base64.Encoder base64 = Base64.getEncoder();
        String hash = "$sha256$suffix$" + base64.encodeToString(salt.getBytes(StandardCharsets.US_ASCII)) + "$"
                + base64.encodeToString(Sha256.of(password + salt));
        return new ImportedUser(name.place, name.text, new Secret(hash, true));
    }

    private String randomText(int length) {
        StringBuilder text = new StringBuilder(length);
        random.ints(length, 0, CHARACTERS.length()).forEach(index -> text.append(CHARACTERS.charAt(index)));
        return text.toString();
    }

    /** Only a password that is stored is printed. */
    private void print(ImportedUser stored) {
        out.writeBytes((stored.name() + ":" + passwords.remove(stored.name()) + System.lineSeparator())
                .getBytes(StandardCharsets.UTF_8));
        if (out.checkError()) {
            throw new ImportCalls.RefusedException("the passwords cannot be written. " + incomplete());
        }
        printed++;
    }

    private String incomplete() {
        return printed + " passwords were printed. Up to " + UserUpload.MAX_USERS + " further users may be stored with"
                + " passwords that nobody has (expected: the command again with --overwrite, for the names that were"
                + " not printed)";
    }

    private void tell(String text) {
        messages.println("mqttctl: " + Printer.printable(text));
    }
}
