// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.List;

/**
 * What one handler wants of a {@link MergingReader}.
 *
 * @param checkpoints one for each queue
 * @param start log position to start at without a checkpoint
 */
record ReaderJob(BackendMessageHandler handler, List<Checkpoint> checkpoints, long start) {}
