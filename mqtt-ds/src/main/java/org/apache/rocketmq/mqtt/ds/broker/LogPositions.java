// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import com.google.common.collect.Ordering;
import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.body.ConsumeQueueData;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;

/**
 * Where consecutive entries of a queue are in the commit log. The broker reads only its index for that.
 *
 * @param end the offset behind the newest entry of the queue
 */
public record LogPositions(List<Long> positions, long end) {

    /** Only a pull can tell what the queue has. */
    public static final LogPositions UNKNOWN = new LogPositions(List.of(), 0);

    /** @param max how many entries were asked for, from {@code offset} on */
    static LogPositions in(RemotingCommand response, Broker broker, long offset, int max) {
        byte[] bytes = response.getBody();
        if (!AsyncRemotingClient.isSuccess(response) || bytes == null) {
            return UNKNOWN; // the pull gets the same refusal, or the news that the offset is gone
        }
        QueryConsumeQueueResponseBody body = RemotingSerializable.decode(bytes, QueryConsumeQueueResponseBody.class);
        List<ConsumeQueueData> entries = body.getQueueData();
        // Entries do not name their offsets, so too few of them may hide a gap.
        if (entries == null || entries.size() < Math.min(max, body.getMaxQueueIndex() - offset)) {
            return UNKNOWN;
        }
        List<Long> positions = entries.stream()
                .map(each -> broker.positionOf(each.getPhysicOffset()))
                .toList();
        if (!Ordering.natural().isOrdered(positions)) { // a copy of a message has replaced its entry
            return UNKNOWN;
        }
        return new LogPositions(positions, Math.max(body.getMaxQueueIndex(), offset + entries.size()));
    }
}
