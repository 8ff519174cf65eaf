// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;

/** Messages of one broker in the order of its commit log, numbered from 0 without gaps. No method blocks. */
interface OffsetQueue {

    /** May create the queue. */
    CompletionStage<PullResponse> pull(long offset, int max);

    /** The offset of the first message at or after a log position; the end of the queue if there is none. */
    CompletionStage<Found> locate(long position);

    /** The offset behind the last message; 0 if the queue does not exist. */
    CompletionStage<Long> end();
}
