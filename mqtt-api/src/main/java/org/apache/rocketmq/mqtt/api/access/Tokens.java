// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.internal.access.AccessCopy;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The valid tokens: those in the metadata, those in a file, which may be missing, and those of the configuration. A name
 * that the metadata knows, also as revoked, has no effect in the file. A changed file is read again when {@link #reload}
 * is called; one with an error is not used. Safe for any thread.
 */
public final class Tokens {

    private static final Logger LOG = LoggerFactory.getLogger(Tokens.class);

    /** Includes the no-break spaces of text that was copied from a web page. */
    private static final Pattern BLANK = Pattern.compile("\\h");

    private static final Pattern COMMENT = Pattern.compile("(^| )#.*", Pattern.DOTALL);

    private final Path file;
    private final Map<String, Caller> configured = new HashMap<>();
    private final InstantSource clock;
    private String content = "";
    private volatile Map<String, Token> byHash = Map.of();
    private final AccessFeed feed;
    private final AccessCopy stored;
    private volatile Map<String, Token> storedByHash = Map.of();

    /** @param configured further callers by their secrets */
    public Tokens(Path file, Map<String, Caller> configured, InstantSource clock, AccessFeed feed) {
        this.file = file;
        configured.forEach((secret, caller) -> this.configured.put(Token.hashOf(secret), caller));
        this.clock = clock;
        this.feed = feed;
        stored = AccessCopy.of(
                feed,
                "token",
                rows -> storedByHash = rows.values().stream()
                        .filter(row -> !row.value().equals(AccessStore.REVOKED))
                        .map(row -> Token.parse(row.value()))
                        .collect(Collectors.toMap(Token::hash, token -> token, (first, second) -> first)));
        reload();
    }

    public AccessFeed feed() {
        return feed;
    }

    /** Whether this gateway may have missed a revocation. Then only the tokens of the configuration are valid. */
    public boolean isCutOff() {
        return !feed.isCurrent();
    }

    /** Returns null if the secret belongs to no valid token. Its hash is compared, so the time reveals nothing. */
    public @Nullable Caller find(String secret) {
        String hash = Token.hashOf(secret);
        Caller known = configured.get(hash);
        if (known != null) {
            return known;
        }
        if (isCutOff()) {
            return null;
        }
        Token inFile = byHash.get(hash);
        Token token = inFile == null || isStored(inFile.name()) ? storedByHash.get(hash) : inFile;
        return token == null || !token.isValid(clock.instant()) ? null : new Caller(token.name(), token.role());
    }

    /** Whether the audit log shows this name for a token of the configuration. */
    public boolean isReserved(String name) {
        return configured.values().stream().anyMatch(caller -> caller.name().equals(name));
    }

    /** The tokens of the metadata and the file that are in effect, by name. */
    public Collection<Token> all() {
        Map<String, Token> byName = new TreeMap<>();
        ofFile().forEach(token -> byName.put(token.name(), token));
        storedByHash.values().forEach(token -> byName.put(token.name(), token));
        return byName.values();
    }

    /** The tokens of the file that are in effect. */
    public List<Token> ofFile() {
        return byHash.values().stream().filter(token -> !isStored(token.name())).toList();
    }

    /** Equal on gateways whose files have the same effect. */
    public String fileDigest() {
        return Token.hashOf(ofFile().stream().map(Token::line).sorted().collect(Collectors.joining("\n")));
    }

    /** Whether the metadata decides about this name. */
    public boolean isStored(String name) {
        return stored.rows().containsKey(name);
    }

    /** Adds a token for all gateways, or replaces the one with its name. */
    public CompletionStage<?> store(Token token) {
        return stored.write(List.of(new AccessStore.Edit(token.name(), token.line())));
    }

    /** Ends the tokens with this name on all gateways, also those in files. */
    public CompletionStage<?> revoke(String name) {
        return stored.write(List.of(new AccessStore.Edit(name, AccessStore.REVOKED)));
    }

    /** Removes a name from the metadata, so that the files decide about it again. */
    public CompletionStage<?> forget(String name) {
        return stored.write(List.of(new AccessStore.Edit(name, null)));
    }

    /** Reads the file, which may block. */
    public synchronized void reload() {
        try {
            String now = read();
            if (!now.equals(content)) {
                content = now;
                byHash = parse(now.lines().toList());
                LOG.info("file={} {} tokens", file, byHash.size());
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.error("file={} is not used, earlier tokens stay valid: {}", file, e.toString());
        }
    }

    /** Tokens are ASCII, so comments may be in any encoding. */
    private String read() throws IOException {
        return Files.exists(file) ? FileText.ofAscii(Files.readAllBytes(file)) : "";
    }

    /** @throws IllegalArgumentException with the number of a line that is not valid */
    public static Collection<Token> inFile(byte[] content) {
        return parse(FileText.ofAscii(content).lines().toList()).values();
    }

    private static Map<String, Token> parse(List<String> lines) {
        Map<String, Token> read = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            try {
                tokenIn(lines.get(i)).ifPresent(token -> read.put(token.hash(), token));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return Map.copyOf(read);
    }

    /** Returns nothing for a line with only blanks or a comment. */
    private static Optional<Token> tokenIn(String line) {
        String words = COMMENT.matcher(BLANK.matcher(line).replaceAll(" ")).replaceFirst("");
        if (Tenant.faultOfLocal(words) != null) {
            throw new IllegalArgumentException("a token of a tenant (expected: mqttctl --tenant NAME tokens create)");
        }
        return words.isBlank() ? Optional.empty() : Optional.of(Token.parse(words));
    }
}
