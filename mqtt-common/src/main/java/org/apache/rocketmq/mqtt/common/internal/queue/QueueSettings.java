// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.jspecify.annotations.Nullable;

/**
 * What the declaration of a named queue chooses.
 *
 * @param isDurable only compared with later declarations: all queues survive a restart
 * @param isAutoDelete whether the queue ends with its last consumer
 * @param owner client id of the only connection that may use the queue; empty if it is not exclusive
 * @param expiresMillis the queue ends when it was not used for so long; 0: never
 * @param messageTtlMillis older messages are dropped; 0: no limit
 */
public record QueueSettings(
        boolean isDurable,
        boolean isAutoDelete,
        String owner,
        long expiresMillis,
        long messageTtlMillis,
        QueuePolicy policy) {
    public static final Codec<QueueSettings> FORMAT = Codec.versions(
            "queue settings", List.of(format(Codec.absent(QueuePolicy.NONE)), format(QueuePolicy.FORMAT)));

    public QueueSettings(
            boolean isDurable, boolean isAutoDelete, String owner, long expiresMillis, long messageTtlMillis) {
        this(isDurable, isAutoDelete, owner, expiresMillis, messageTtlMillis, QueuePolicy.NONE);
    }

    private static Codec<QueueSettings> format(Codec<QueuePolicy> policy) {
        return Codec.record(
                QueueSettings.class, Codec.FLAG, Codec.FLAG, Codec.TEXT, Codec.NUMBER, Codec.NUMBER, policy);
    }

    /** @param author null to compare the declarations of different users */
    public QueueSettings declaredBy(@Nullable Person author) {
        return new QueueSettings(
                isDurable, isAutoDelete, owner, expiresMillis, messageTtlMillis, policy.declaredBy(author));
    }

    /** Whether a gateway holds the queue also without members. An exclusive queue always has its owner as a member. */
    public boolean isAlwaysHeld() {
        return policy.readsAhead() && !isExclusive();
    }

    /** The gateway that holds the queue deletes it when it was not used for so long; 0: never. */
    public long unusedMillis() {
        return expiresMillis == 0 && isAutoDelete && isAlwaysHeld() ? TimeUnit.DAYS.toMillis(1) : expiresMillis;
    }

    public boolean isExclusive() {
        return !owner.isEmpty();
    }

    /** As in {@link ClaimRequest}. Temporary queues expire too, because the gateway that must delete them can crash. */
    long keptSeconds() {
        if (isExclusive()) {
            return TimeUnit.MINUTES.toSeconds(1);
        } else if (isAlwaysHeld()) { // it must not expire with its dead letters while no gateway runs
            return ClaimRequest.LONGEST;
        } else if (expiresMillis > 0) {
            return (expiresMillis + 999) / 1_000;
        }
        return isAutoDelete ? TimeUnit.DAYS.toSeconds(1) : ClaimRequest.LONGEST;
    }
}
