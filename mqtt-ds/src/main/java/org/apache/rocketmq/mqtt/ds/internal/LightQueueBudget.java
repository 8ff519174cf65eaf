// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.ds.capability.BrokerFacts;
import org.apache.rocketmq.mqtt.ds.capability.LightQueuePull;

/**
 * What limits the light queues of a broker.
 *
 * @param isInFiles each queue costs an open file and a memory map, whose limits the broker does not tell
 * @param quota {@code maxLmqConsumeQueueNum} if the broker enforces it; otherwise {@link #UNLIMITED}
 * @param stopsReads above its quota the broker stores all messages, and reads no light queue: RocketMQ 4.9
 * @param isExceeded it has stopped to read them
 * @param tellsCount the broker can be asked how many it has
 * @param keepsNames its heap keeps each name that a message or a request has had, until it restarts
 * @param fileSetting the key and value for the length of each file; empty without files
 */
public record LightQueueBudget(
        boolean isInFiles,
        long quota,
        boolean stopsReads,
        boolean isExceeded,
        boolean tellsCount,
        boolean keepsNames,
        String fileSetting) {

    public static final long UNLIMITED = Integer.MAX_VALUE;

    /** The gateway's setting for brokers with files. */
    public static final String KEY = "maxFileLightQueues";

    /** The embedded broker reports this setting: its own index needs no heap. */
    private static final String OWN_INDEX = "mqttLightQueueIndex";

    private static final String FILE_BYTES = "mappedFileSizeConsumeQueue";

    public static LightQueueBudget of(BrokerFacts facts) {
        return new LightQueueBudget(
                facts.keepsLightQueuesInFiles(),
                facts.lightQueueQuota().orElse(UNLIMITED),
                facts.release().filter(release -> release.isBefore(5, 0, 0)).isPresent(),
                facts.pull() == LightQueuePull.TOO_MANY_QUEUES,
                facts.setting("enableLmqQuota").isPresent(), // the request came with this setting
                !facts.keepsLightQueuesInFiles()
                        && !facts.isOn(OWN_INDEX)
                        && facts.release().isPresent(),
                facts.setting(FILE_BYTES)
                        .filter(any -> facts.keepsLightQueuesInFiles())
                        .map(bytes -> FILE_BYTES + "=" + bytes)
                        .orElse(""));
    }

    /** The most light queues that gateways plan with. A tenth of the quota is left for errors of the count. */
    public long queues(int maxInFiles) {
        return Math.min(isInFiles ? maxInFiles : UNLIMITED, quota == UNLIMITED ? UNLIMITED : quota - quota / 10);
    }

    /**
     * The number of wide buckets that the broker should get now; 0 if none. They take one half of the names, when the other
     * half is used.
     *
     * @param mostNames the gateway's setting
     */
    public int wideBucketsDue(int mostNames, long usedNames) {
        long half = namesAtBoundary(mostNames);
        long buckets = Math.max(LmqNames.FEWEST_WIDE_BUCKETS, half);
        return usedNames >= half && usedNames + buckets <= quota ? (int) buckets : 0;
    }

    /** The names from which the broker gets its boundary: half of the gateway's setting, or of its quota. */
    public long namesAtBoundary(int mostNames) {
        return Math.min(mostNames, queues(mostNames)) / 2;
    }

    /** Whether the broker is at least half of the way to its boundary. */
    public boolean nearsBoundary(int mostNames, long usedNames) {
        return 2 * usedNames >= namesAtBoundary(mostNames);
    }

    /** The budget and the setting that it comes from. */
    public String describe(int maxInFiles) {
        long queues = queues(maxInFiles);
        if (queues == UNLIMITED) {
            return "in RocksDB, without a limit";
        }
        return isInFiles && queues == maxInFiles
                ? "in files, at most " + KEY + "=" + maxInFiles
                : "at most " + queues + ", 90 % of maxLmqConsumeQueueNum";
    }
}
