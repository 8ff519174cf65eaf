// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.ds.broker.queue.DistinctNames;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/** The id of a burst names the run of its gateway, where a unique key of RocketMQ names its producer. */
final class BurstIds {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int PRODUCER_FROM = 8;
    private static final int PRODUCER_TO = 20;

    private BurstIds() {}

    static String of(String topic, String uniqueKey, Nodes nodes) {
        return topic
                + '.'
                + nodes.find(nodes.self())
                        .map(self -> uniqueKey.substring(0, PRODUCER_FROM)
                                + writerOf(self)
                                + uniqueKey.substring(PRODUCER_TO))
                        .orElse(uniqueKey);
    }

    static Set<String> livingWriters(Nodes nodes) {
        return nodes.living().stream().map(BurstIds::writerOf).collect(Collectors.toSet());
    }

    static boolean isOfAny(String id, Set<String> writers) {
        return writers.stream().anyMatch(writer -> Reference.keyOf(id).startsWith(writer, PRODUCER_FROM));
    }

    private static String writerOf(Nodes.Node node) {
        String run = node.name() + '/' + node.incarnation();
        return HEX.toHexDigits(DistinctNames.hash(run, 0, run.length()), PRODUCER_TO - PRODUCER_FROM);
    }
}
