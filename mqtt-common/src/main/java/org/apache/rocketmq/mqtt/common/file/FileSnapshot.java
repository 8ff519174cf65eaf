// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;

/** The contents of several files, read together, so that everything derived from them is consistent. Immutable. */
public final class FileSnapshot {

    /** Enough for a list of a million revoked certificates, which takes about 40 MB. */
    static final int MAX_BYTES = 64 << 20;

    private final Map<Path, byte[]> contents = new HashMap<>();
    private final Map<Path, IOException> errors = new HashMap<>();
    private final String hash;

    public FileSnapshot(List<Path> files) {
        MessageDigest digest = Sha256.digest();
        StringBuilder hashes = new StringBuilder();
        for (Path file : files) {
            hashes.append(HexFormat.of().formatHex(digest.digest(read(file))));
        }
        hash = hashes.toString();
    }

    /** A text that comes from no file. Errors show the name in place of one. */
    public static FileSnapshot ofText(Path name, String text) {
        FileSnapshot snapshot = new FileSnapshot(List.of());
        snapshot.contents.put(name, text.getBytes(StandardCharsets.UTF_8));
        return snapshot;
    }

    private byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IOException("too large (expected: at most " + MAX_BYTES + " bytes)");
            }
            contents.put(file, content);
            return content;
        } catch (IOException e) {
            errors.put(file, e);
            return e.toString().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** @throws GatewayException FATAL, with the name of the file, if it could not be read or is too large */
    public byte[] of(Path file) {
        byte[] content = contents.get(file);
        if (content != null) {
            return content;
        }
        IOException error = errors.get(file);
        if (error != null) {
            throw new GatewayException(Category.FATAL, file + ": cannot be read: " + error, error);
        }
        throw new IllegalArgumentException(file + " was not read (expected: one of " + contents.keySet() + ")");
    }

    /** The hashes of all contents and errors, to compare snapshots of the same files. */
    String hash() {
        return hash;
    }

    /** Omits the contents, which may include a private key. */
    @Override
    public String toString() {
        return contents.keySet() + " " + hash;
    }
}
