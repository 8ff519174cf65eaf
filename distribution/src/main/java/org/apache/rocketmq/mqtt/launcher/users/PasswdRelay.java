// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Row;
import org.apache.rocketmq.mqtt.common.internal.access.StoredUser;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.launcher.users.PasswdRequests.Answer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a change of {@code passwd} in the metadata if a row there hides the file. Owns the thread {@code mqtt-passwd}. */
public final class PasswdRelay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PasswdRelay.class);
    private static final long CHECK_MILLIS = 250;

    private final PasswdRequests requests;
    private final AccessFeed feed;
    private final FileChannel gatewayFile;
    private final ThreadScheduler thread;
    private final LogThrottle failures;

    /**
     * Returns when the requests from before this start are done.
     *
     * @param usersFile an absolute path; empty without {@code auth=file}
     */
    public PasswdRelay(PasswdRequests requests, String usersFile, AccessFeed feed, Host host) throws IOException {
        thread = host.newScheduler("mqtt-passwd");
        failures = LogThrottle.everyTenSeconds(host::nanos);
        this.requests = requests;
        this.feed = feed;
        Files.createDirectories(requests.folder());
        AtomicFile.write(requests.gatewayFile(), usersFile.getBytes(StandardCharsets.UTF_8));
        answerAll(false);
        gatewayFile = FileChannel.open(requests.gatewayFile(), StandardOpenOption.WRITE);
        FileLock unusedLock = gatewayFile.lock(); // ends with the channel
        Scheduler.RepeatingTask _ = thread.every(CHECK_MILLIS, this::check);
    }

    private void check() {
        try {
            answerAll(true);
        } catch (IOException e) {
            if (failures.isDue()) {
                LOG.warn("{}", e.toString());
            }
        }
    }

    private void answerAll(boolean isRunning) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(
                requests.folder(), "*{" + PasswdRequests.NOW + "," + PasswdRequests.LATER + "}")) {
            for (Path request : all) {
                try {
                    answer(request, isRunning);
                } catch (IOException | IllegalArgumentException | CompletionException e) {
                    throw new IOException(
                            request + ": this change of passwd cannot be stored in the metadata: " + e
                                    + " (expected: the cause corrected, or this file deleted)",
                            e);
                }
            }
        }
    }

    private void answer(Path request, boolean isRunning) throws IOException {
        String[] parts = Files.readString(request).split("\0", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("not a request");
        }
        boolean isAwaited = request.toString().endsWith(PasswdRequests.NOW);
        feed.whenCurrent().toCompletableFuture().join();
        Answer answer = store(parts[0], Path.of(parts[1]), isAwaited && isRunning);
        if (isAwaited && answer != Answer.WAS_ABSENT) {
            Files.move(request, answer.fileFor(request));
        } else {
            Files.delete(request);
        }
    }

    /** Takes the present line of the file, so the order of the requests does not matter. */
    private Answer store(String user, Path file, boolean mayUndoRemoval) throws IOException {
        List<Row> rows = feed.store()
                .find(AccessStore.USERS, List.of(user))
                .toCompletableFuture()
                .join();
        if (rows.isEmpty()) {
            return isOfTenant(user) ? Answer.IS_OF_TENANT : Answer.WAS_ABSENT;
        }
        PasswordHash hash = new UsersFile(file).find(user);
        boolean isRemoved = rows.get(0).value().equals(AccessStore.REVOKED);
        if (isRemoved && hash != null && !mayUndoRemoval) {
            LOG.warn("user={} stays removed, since that may be the later change (expected: passwd again)", user);
            return Answer.STAYS_REMOVED;
        }
        Edit edit =
                hash == null ? new Edit(user, AccessStore.REVOKED) : StoredUser.edit(user, hash.text(), rows.get(0));
        if (!feed.store()
                .write(AccessStore.USERS, List.of(edit))
                .toCompletableFuture()
                .join()) {
            return store(user, file, false);
        }
        LOG.info("user={} {} in the metadata by passwd", user, hash == null ? "removed" : "changed");
        return isRemoved ? Answer.WAS_ABSENT : Answer.WAS_STORED;
    }

    private boolean isOfTenant(String user) {
        Tenant named = Tenants.prefixOf(user);
        return !named.isDefault()
                && !feed.store()
                        .find(Tenants.KIND, List.of(named.name()))
                        .toCompletableFuture()
                        .join()
                        .isEmpty();
    }

    @Override
    public void close() throws IOException {
        thread.close();
        gatewayFile.close();
    }
}
