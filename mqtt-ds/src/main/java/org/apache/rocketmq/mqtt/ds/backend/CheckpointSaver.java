// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.SafeEnds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the checkpoints of one assignment, one save at a time. A failed save is repeated by the next. Owner's thread only. */
final class CheckpointSaver {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointSaver.class);

    private final ShardCheckpoints checkpoints;
    private final ShardAssignment assignment;
    private final String duty;
    private final Bookmarks bookmarks;
    private final SafeEnds safeEnds;
    private final Executor owner;
    private final LogThrottle warnings; // shared, since an outage of the metadata concerns all shards
    private boolean saving;

    CheckpointSaver(
            ShardCheckpoints checkpoints,
            ShardAssignment assignment,
            String duty,
            Bookmarks bookmarks,
            SafeEnds safeEnds,
            Executor owner,
            LogThrottle warnings) {
        this.checkpoints = checkpoints;
        this.assignment = assignment;
        this.duty = duty;
        this.bookmarks = bookmarks;
        this.safeEnds = safeEnds;
        this.owner = owner;
        this.warnings = warnings;
    }

    void save() {
        if (!assignment.isOver() && !saving) {
            saving = true;
            CompletionStage<Void> _ = saveNow().thenAccept(done -> saving = false);
        }
    }

    /** Completes on the owner's thread when the changes are stored, or the attempt has failed. */
    CompletionStage<Void> saveNow() {
        if (!checkpoints.hasUnsafeCopies()) {
            return write();
        }
        CompletionStage<Void> asked = assignment.isOver() ? safeEnds.awaitSafe() : safeEnds.refresh();
        return asked.thenComposeAsync(done -> write(), owner);
    }

    private CompletionStage<Void> write() {
        // While the lease is in doubt, the next gateway may have taken the shard and stored later checkpoints. Ours
        // must not replace them. (ShardReaderTest#storesNoCheckpointWhileAnotherGatewayMayHaveTheShard)
        Map<String, Long> changes = assignment.isSure() ? checkpoints.unsaved() : Map.of();
        if (changes.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return CompletableFuture.completedFuture(changes)
                .thenCompose(all -> bookmarks.save(duty, all)) // in a stage, to handle exceptions, too
                .handleAsync(
                        (done, fault) -> {
                            if (fault == null) {
                                checkpoints.saved(changes);
                            } else if (warnings.isDue(CheckpointSaver.class)) {
                                LOG.warn("duty={} position not stored: {}", duty, fault.toString());
                            }
                            return null;
                        },
                        owner);
    }
}
