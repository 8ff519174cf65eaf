// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.imports;

import java.io.IOException;
import java.io.LineNumberReader;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.file.EncodingException;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.internal.access.RuleText;

/**
 * A file of users or rules. Its beginning tells the format.
 *
 * @param namespace that of EMQX whose users and rules are read; empty for the users without one
 */
public record ForeignFile(Path path, HashKind hashes, String namespace) {

    private static final int SAMPLE_LINES = 50;
    private static final Pattern HASH =
            Pattern.compile("\\$(6|7|2[aby]|argon2id|scram-sha-256|(pbkdf2-)?(md5|sha\\d+))\\$\\S+\\$[\\w+/.=]{22,}");
    private static final Pattern JSON = Pattern.compile("(?m)^[\\[{]\\s*[{\"]");
    private static final Pattern MAC_ADDRESS_FIRST = Pattern.compile(NameList.MAC_ADDRESS + ":");
    private static final Pattern OWN_RULE = Pattern.compile("(allow|deny)\\s");

    /** Reads the file apart from others. */
    public Contents read(Consumer<ImportedUser> users, Consumer<String> faults) {
        return read(users, user -> {}, faults, new WildcardDenials());
    }

    /**
     * @param users gets each user as soon as it is read
     * @param leftOut gets each user that has no password which the gateway can take
     * @param faults gets each entry that cannot be translated, with its place and the reason
     * @param denials has read the files with the earlier rules
     */
    public Contents read(
            Consumer<ImportedUser> users,
            Consumer<ImportedUser> leftOut,
            Consumer<String> faults,
            WildcardDenials denials) {
        Contents contents = new Contents(path.toString(), namespace, users, leftOut, faults, denials);
        try {
            if (!Files.isRegularFile(path)) {
                throw new IOException("not found, or not a regular file");
            } else if (Tar.isCompressed(path)) {
                new EmqxBackup(path, contents).read(hashes);
            } else {
                readText(contents);
            }
            if (namespace.isEmpty()
                    && contents.namespaces().isEmpty()
                    && contents.userCount()
                                    + contents.faultCount()
                                    + contents.rules().size()
                            == 0) {
                contents.fault(
                        "1",
                        "neither users nor rules (expected: lines of user:hash, a table with the header username,password or the column user_id, rules, dynamic-security.json, or a data export of EMQX; mqttctl users generate takes names without passwords)",
                        false);
            }
        } catch (EncodingException e) {
            contents.fault(e.line(), e.reason(), true);
        } catch (IOException e) {
            contents.fault(" cannot be read", IoFailure.of(e), true);
        } catch (IllegalArgumentException e) {
            contents.fault(" cannot be read", e.getMessage(), true);
        }
        return contents;
    }

    private void readText(Contents contents) throws IOException {
        List<String> sample;
        try (LineNumberReader text = FileText.reader(path)) {
            sample = sampleOf(text);
        }
        String beginning = String.join("\n", sample);
        try (LineNumberReader text = FileText.reader(path)) {
            if (!sample.isEmpty() && endsWithHash(sample.get(0))) {
                readPasswords(text, contents);
            } else if (RuleText.isOfEmqx(beginning)) {
                EmqxRules.read(text.lines().collect(Collectors.joining("\n")), contents);
            } else if (JSON.matcher(beginning).find()) {
                new EmqxJson(text, hashes, contents).read();
            } else if (sample.stream().anyMatch(UserTable::isHeader)) {
                UserTable.read(text, hashes, contents);
            } else if (HASH.matcher(beginning).find()) {
                readPasswords(text, contents);
            } else if (sample.stream().anyMatch(RuleText::isOfMosquitto)) {
                MosquittoRules.read(text, contents);
            } else if (OWN_RULE.matcher(beginning).lookingAt()) {
                contents.rule(1, true, () -> text.lines().toList());
            } else if (beginning.contains(":")) {
                readPasswords(text, contents);
            }
        }
    }

    /** The first lines that are no comments. The size is limited, because a file in JSON may be one line. */
    private static List<String> sampleOf(Reader text) throws IOException {
        char[] beginning = new char[1 << 20];
        int length = 0;
        for (int read = 0; read >= 0 && length < beginning.length; length += Math.max(0, read)) {
            read = text.read(beginning, length, beginning.length - length);
        }
        return new String(beginning, 0, length)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .limit(SAMPLE_LINES)
                .toList();
    }

    static boolean isHash(String text) {
        return HASH.matcher(text).matches();
    }

    private static boolean endsWithHash(String line) {
        return isHash(line.substring(line.lastIndexOf(':') + 1).strip());
    }

    /** The index of the colon before a password in clear text. The name may be a MAC address. */
    private static int endOfName(String line) {
        Matcher address = MAC_ADDRESS_FIRST.matcher(line);
        return address.lookingAt() ? address.end() - 1 : line.indexOf(':');
    }

    private void readPasswords(LineNumberReader text, Contents contents) throws IOException {
        for (String line = text.readLine(); line != null; line = text.readLine()) {
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            // a name may contain colons if a hash follows it
            boolean isHash = endsWithHash(line);
            int colon = isHash ? line.lastIndexOf(':') : endOfName(line);
            String secret = line.substring(colon + 1).strip();
            if (colon < 0 || !(isHash || hashes.isPlain())) {
                contents.fault(
                        text.getLineNumber(),
                        "no user with a known hash (expected: user:hash, or --hash plain)",
                        false);
                if (colon > 0) {
                    contents.leaveOut(
                            text.getLineNumber(), line.substring(0, colon).strip());
                }
            } else {
                contents.user(
                        text.getLineNumber(),
                        line.substring(0, colon).strip(),
                        false,
                        () -> new Secret(secret, isHash));
            }
        }
    }
}
