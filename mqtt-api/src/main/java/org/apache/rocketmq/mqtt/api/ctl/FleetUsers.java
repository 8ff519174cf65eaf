// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.api.imports.ImportedUser;
import org.apache.rocketmq.mqtt.api.imports.NameList;
import org.apache.rocketmq.mqtt.api.imports.Secret;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/**
 * The command {@code users generate}. A slow hash protects passwords that can be guessed, and costs a fleet minutes when it
 * returns. These passwords have 131 random bits, so salted SHA-256 is enough. The gateway gets only the hashes. Used once.
 */
final class FleetUsers {

    /** No shell, URL or command of a modem needs an escape for them. */
    private static final String CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private static final int MAX_FAULTS = 20;
    private static final int PASSWORD_LENGTH = 22;
    private static final int SALT_LENGTH = 12;

    private final Arguments arguments;
    private final PasswordOutput out;
    private final PrintStream messages;
    private final SecureRandom random = new SecureRandom();

    /** Of the users that are not stored yet. */
    private final Map<String, String> passwords = new HashMap<>();

    FleetUsers(Arguments arguments, PrintStream out, PrintStream messages) {
        this.arguments = arguments;
        this.out = new PasswordOutput(out, arguments.output());
        this.messages = messages;
    }

    /** @return whether each name has got a password */
    boolean run(ApiClient api) throws IOException {
        String file = arguments.values().get(0);
        List<NameList.Line> names = namesIn(file);
        ImportCalls calls = new ImportCalls(api, arguments.options().get("reason"));
        try (out;
                ProgressBar progress = new ProgressBar(messages, names.size())) {
            UserUpload upload = new UserUpload(
                    calls, arguments.options().containsKey("overwrite"), progress, this::tell, this::print);
            names.forEach(name -> upload.add(newUser(file + ":" + name.number(), name.text())));
            var _ = upload.finish(new JsonObject());
        } catch (ImportCalls.RefusedException e) {
            tell(String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            tell(incomplete());
            throw e.getCause();
        }
        tell(out.count() + " of " + names.size() + " names have got a password");
        return out.count() == names.size();
    }

    /** Checks all lines, so that a wrong file stores nothing. */
    private List<NameList.Line> namesIn(String file) {
        NameList list = new NameList(JsonBody.textOf(file));
        int faults = list.faults().size();
        if (faults > 0) {
            list.faults().stream()
                    .limit(MAX_FAULTS)
                    .forEach(fault -> tell(file + ":" + fault.number() + ": " + fault.text()));
            throw new UsageException("nothing was stored, because " + faults + (faults == 1 ? " line is" : " lines are")
                    + " refused" + (faults > MAX_FAULTS ? "; these were the first " + MAX_FAULTS : ""));
        }
        NameList.Line header = list.header();
        if (header != null) {
            tell("note: " + file + ":" + header.number() + ": " + header.text()
                    + " is taken as a header, not as a name");
        }
        if (list.names().isEmpty()) {
            throw new UsageException(file + ": no names (expected: one in each line)");
        }
        return list.names();
    }

    private ImportedUser newUser(String place, String name) {
        String password = randomText(PASSWORD_LENGTH);
        String salt = randomText(SALT_LENGTH);
        passwords.put(name, password);
        Base64.Encoder base64 = Base64.getEncoder();
        String hash = "$sha256$suffix$" + base64.encodeToString(salt.getBytes(StandardCharsets.US_ASCII)) + "$"
                + base64.encodeToString(Sha256.of(password + salt));
        return new ImportedUser(place, name, new Secret(hash, true));
    }

    private String randomText(int length) {
        StringBuilder text = new StringBuilder(length);
        random.ints(length, 0, CHARACTERS.length()).forEach(index -> text.append(CHARACTERS.charAt(index)));
        return text.toString();
    }

    /** Only a password that is stored is printed. */
    private void print(ImportedUser stored) {
        if (!out.print(stored.name(), Objects.requireNonNull(passwords.remove(stored.name())))) {
            throw new ImportCalls.RefusedException("the passwords cannot be written. " + incomplete());
        }
    }

    private String incomplete() {
        return out.count() + " passwords were printed. Up to " + UserBatches.MAX_USERS
                + " further users may be stored with"
                + " passwords that nobody has (expected: the command again with --overwrite, for the names that were"
                + " not printed)";
    }

    private void tell(String text) {
        messages.println("mqttctl: " + Printer.printable(text));
    }
}
