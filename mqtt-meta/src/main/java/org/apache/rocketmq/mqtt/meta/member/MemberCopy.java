// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.MetaSettings;

/** Reads the metadata in a folder through a member without a port. The owner of the folder may be running. */
public final class MemberCopy {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private MemberCopy() {}

    /**
     * Starts a member on a copy of the folder, as after a restore. The caller closes the member and deletes the copy.
     *
     * @param copy a folder that does not exist yet
     */
    public static MetaMember start(MetaSettings original, Path copy, Host host)
            throws IOException, InterruptedException {
        try (MemberFiles files = MemberFiles.open(original.directory())) {
            for (Map.Entry<Path, InputStream> file : files.contents().entrySet()) {
                Path target = copy.resolve(file.getKey());
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.copy(file.getValue(), target);
            }
        }
        return startIn(MetaSettings.alone(copy).with(original.timing()), host);
    }

    /** Starts a member alone on copied files, which may be those of a member of a group. */
    public static MetaMember startIn(MetaSettings alone, Host host) throws IOException, InterruptedException {
        Files.createFile(Files.createDirectories(alone.directory()).resolve(MemberFiles.RESTORED));
        MetaMember member = new MetaMember(alone, host);
        try {
            member.start(PATIENCE);
            return member;
        } catch (IOException | InterruptedException | RuntimeException e) {
            member.close();
            throw e;
        }
    }
}
