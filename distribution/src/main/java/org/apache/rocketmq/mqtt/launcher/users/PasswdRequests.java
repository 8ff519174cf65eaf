// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;

/**
 * The folder through which {@code passwd} reaches users in the metadata. Unlike the API, it also works while the gateway
 * is stopped. A request is a file with a user name and the path of the file of users. The gateway deletes it, or answers by
 * changing its suffix.
 */
public record PasswdRequests(Path folder) {
    /** The command waits for this request. */
    static final String NOW = ".now";
    /** This request may be older than a change through the API. */
    public static final String LATER = ".later";

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    public enum Answer {
        /** The metadata had no valid user of this name. */
        WAS_ABSENT,
        WAS_STORED,
        STAYS_REMOVED,
        /** Like {@link #WAS_ABSENT}, and the name is the login {@code TENANT:USER} for an existing tenant. */
        IS_OF_TENANT;

        Path fileFor(Path request) {
            return Path.of(request + "." + name());
        }
    }

    public static PasswdRequests of(Path nodeDirectory) {
        return new PasswdRequests(nodeDirectory.resolve("passwd"));
    }

    /** Contains the path of the gateway's file of users. The gateway locks it while it runs. */
    Path gatewayFile() {
        return folder.resolve("gateway");
    }

    public boolean isFor(Path users) throws IOException {
        if (!Files.exists(gatewayFile()) || !Files.exists(users)) {
            return false;
        }
        Path used = Path.of(Files.readString(gatewayFile()));
        return Files.exists(used) && Files.isSameFile(used, users);
    }

    public boolean isGatewayRunning() throws IOException {
        try (FileChannel channel = FileChannel.open(gatewayFile(), StandardOpenOption.READ);
                FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        }
    }

    public Path add(String user, Path users, String suffix) throws IOException {
        Path request = folder.resolve(UUID.randomUUID() + suffix);
        AtomicFile.writeSecret(
                request,
                (user + '\0' + users.toAbsolutePath()).getBytes(StandardCharsets.UTF_8),
                unfinished -> UsersFile.keepOwner(gatewayFile(), unfinished));
        return request;
    }

    /** @throws IOException if the gateway does not answer */
    public Answer ask(String user, Path users) throws IOException {
        Path request = add(user, users, NOW);
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!Files.notExists(request)) {
            if (System.nanoTime() - deadline > 0 && postpone(request)) {
                throw new IOException(
                        user
                                + ": the gateway has not confirmed the change, so a password in the metadata may still work (expected: see its log, and repeat the command)");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        for (Answer each : Answer.values()) {
            if (Files.deleteIfExists(each.fileFor(request))) {
                return each;
            }
        }
        return Answer.WAS_ABSENT;
    }

    private static boolean postpone(Path request) throws IOException {
        try {
            Files.move(request, Path.of(request + LATER));
            return true;
        } catch (NoSuchFileException e) { // the gateway has just answered
            return false;
        }
    }
}
