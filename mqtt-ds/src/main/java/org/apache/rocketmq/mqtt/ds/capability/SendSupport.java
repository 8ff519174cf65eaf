// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;

/**
 * How a broker stores several messages at once.
 *
 * @param keepsOrder whether it stores all messages of a connection in their order, and refuses none of them for a moment
 * @param largestBatch bytes of a batch; 0 if it should get none
 * @param showsLate whether it acknowledges messages before they can be read: {@code transientStorePoolEnable}
 * @param addedProperties what consumers need, and the broker adds to a single message but not to those in a batch
 * @param largestBody bytes of a message body that it takes with any properties
 */
public record SendSupport(
        boolean keepsOrder,
        int largestBatch,
        boolean showsLate,
        Map<String, String> addedProperties,
        long largestBody) {

    /** RocketMQ's default of {@code maxMessageSize}. */
    private static final long DEFAULT_LIMIT = 4 << 20;

    /** The most bytes of properties, topic and fixed fields. They count for the limit if there are light queues. */
    private static final long BESIDE_BODY = 33 << 10;

    public static final SendSupport UNKNOWN = new SendSupport(false, 0, false, Map.of());

    /** Larger batches save nothing, and delay the messages behind them. */
    private static final int LARGEST_BATCH = 1 << 17;

    /** More messages than gateways can have in flight, so that the queue of a broker is never full. */
    private static final long NEVER_FULL = 1_000_000;

    /** Brokers ignore longer times: see {@code DefaultMessageStore.isOSPageCacheBusy}. */
    private static final long NEVER_BUSY_MILLIS = 10_000_000;

    /** For a broker with the default size limit. */
    public SendSupport(boolean keepsOrder, int largestBatch, boolean showsLate, Map<String, String> addedProperties) {
        this(keepsOrder, largestBatch, showsLate, addedProperties, largestBody(DEFAULT_LIMIT));
    }

    public static SendSupport of(BrokerFacts facts) {
        if (!facts.hasConfiguration()) {
            return UNKNOWN;
        }
        long largestMessage = facts.number("maxMessageSize");
        boolean isReplicatedLog = facts.isOn("enableDLegerCommitLog");
        return new SendSupport(
                !isReplicatedLog && keepsOrder(facts),
                isReplicatedLog ? 0 : (int) Math.min(LARGEST_BATCH, largestMessage),
                facts.isOn("transientStorePoolEnable"),
                addedProperties(facts),
                largestBody(largestMessage > 0 ? largestMessage : DEFAULT_LIMIT));
    }

    private static long largestBody(long limit) {
        return Math.max(limit / 2, limit - BESIDE_BODY);
    }

    private static Map<String, String> addedProperties(BrokerFacts facts) {
        Map<String, String> added = new LinkedHashMap<>();
        facts.setting("brokerClusterName").ifPresent(name -> added.put(MessageConst.PROPERTY_CLUSTER, name));
        if (facts.release().map(BrokerVersion::major).orElse(0) >= 5) {
            facts.setting("regionId").ifPresent(region -> added.put(MessageConst.PROPERTY_MSG_REGION, region));
            facts.setting("traceOn")
                    .filter("false"::equals) // consumers trace a message without the property
                    .ifPresent(isOn -> added.put(MessageConst.PROPERTY_TRACE_SWITCH, isOn));
        }
        return Ordered.copyOf(added);
    }

    /** With one thread, the only danger is a refused message whose successors are accepted. */
    private static boolean keepsOrder(BrokerFacts facts) {
        return facts.number("sendMessageThreadPoolNums") == 1
                && facts.number("sendThreadPoolQueueCapacity") >= NEVER_FULL
                && facts.number("osPageCacheBusyTimeOutMills") >= NEVER_BUSY_MILLIS
                && !facts.setting("brokerFastFailureEnable")
                        .map(Boolean::parseBoolean)
                        .orElse(true)
                && facts.number("minInSyncReplicas") <= 1 // otherwise it refuses messages while slaves are away
                && facts.number("inSyncReplicas") <= 1
                && !facts.isOn("transientStorePoolEnable")
                && !facts.isOn("enableLmqQuota");
    }
}
