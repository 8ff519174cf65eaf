// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.mqtt.ds.broker.remoting.AccessDenial;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of a broker's response to a send: whether the message is stored, and whether it can be sent again.
 * Derived from SendMessageProcessor, AbstractSendMessageProcessor, NettyRemotingAbstract, BrokerFastFailure and
 * DLedgerCommitLog of RocketMQ 4.9.7 and 5.5.0.
 */
public enum SendResult {
    STORED(IsStored.YES, Again.NO),
    /** Stored in the broker's memory; the disk was slower than {@code syncFlushTimeout}. */
    STORED_NOT_FLUSHED(IsStored.YES, Again.NO),
    /** Stored by the master; no slave is up to date enough. */
    STORED_WITHOUT_SLAVE(IsStored.YES, Again.NO),
    /** Stored by the master; the slaves were slower than {@code slaveTimeout}. */
    STORED_SLAVE_LATE(IsStored.YES, Again.NO),

    /** Rejected by flow control before the broker read the message. */
    BUSY(IsStored.NO, Again.YES),
    /** The broker stores no messages for now: its disk is full, it lacks replicas, is stopping, or is read-only. */
    CLOSED(IsStored.NO, Again.YES),
    /** The broker does not have the topic, or it has fewer queues: the known route is outdated. */
    ROUTE_IS_OLD(IsStored.NO, Again.YES),
    /** Errors without their own code. Some happen after the message was written. */
    FAILED(IsStored.UNKNOWN, Again.YES),

    /** Topics with {@code cleanup.policy=COMPACTION} only store messages with the property KEYS. */
    KEY_IS_MISSING(IsStored.NO, Again.CHANGED),
    /** The message names a new light queue, and the broker has reached its limit of light queues. */
    NO_MORE_LIGHT_QUEUES(IsStored.NO, Again.CHANGED),

    /** At least one message of a batch is refused. The others can be sent without it. */
    BATCH_REFUSED(IsStored.NO, Again.YES),
    /** The message is larger than {@code maxMessageSize}, or its properties are larger than 32 KB. */
    ILLEGAL(IsStored.NO, Again.NO),
    /** Rejected by the broker's access control. */
    NOT_PERMITTED(IsStored.NO, Again.NO),
    /** A static topic: the gateway does not support its mapping of queues to brokers. */
    STATIC_TOPIC(IsStored.NO, Again.NO),
    /** Any other code. Only plug-ins of a broker can return one. */
    REFUSED(IsStored.UNKNOWN, Again.NO);

    public enum IsStored {
        YES,
        NO,
        /** The broker has to be searched for the message before it is sent again. */
        UNKNOWN
    }

    public enum Again {
        NO,
        YES,
        /** Only with other properties. */
        CHANGED
    }

    static final String TOO_FEW_REPLICAS = "in-sync replicas not enough";
    static final String PAGE_CACHE_BUSY = "[PC_SYNCHRONIZED]";
    static final String NOT_WRITABLE = "the broker[";

    private final IsStored stored;
    private final Again again;

    SendResult(IsStored stored, Again again) {
        this.stored = stored;
        this.again = again;
    }

    public IsStored stored() {
        return stored;
    }

    public Again again() {
        return again;
    }

    /** With DLedger, a broker writes a message first, and misses its replicas afterwards. Others refuse it at once. */
    public static SendResult of(int code, @Nullable String remark, boolean mayUseDLedger) {
        SendResult result = of(code, remark);
        return result == FAILED && !mayUseDLedger && TOO_FEW_REPLICAS.equals(remark) ? CLOSED : result;
    }

    /** @param remark text of the response: brokers use the same code in several cases */
    public static SendResult of(int code, @Nullable String remark) {
        String text = remark == null ? "" : remark;
        return switch (code) {
            case ResponseCode.SUCCESS -> STORED;
            case ResponseCode.FLUSH_DISK_TIMEOUT -> STORED_NOT_FLUSHED;
            case ResponseCode.SLAVE_NOT_AVAILABLE -> STORED_WITHOUT_SLAVE;
            case ResponseCode.FLUSH_SLAVE_TIMEOUT -> STORED_SLAVE_LATE;
            case ResponseCode.SYSTEM_ERROR -> ofSystemError(text);
            // With DLedger this remark also means that the followers did not confirm a written message in time.
            case ResponseCode.SYSTEM_BUSY -> text.startsWith(PAGE_CACHE_BUSY) ? FAILED : BUSY;
            case ResponseCode.FLOW_CONTROL -> BUSY;
            case ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.GO_AWAY -> CLOSED;
            case ResponseCode.NO_PERMISSION -> text.startsWith(NOT_WRITABLE) ? CLOSED : NOT_PERMITTED;
            case ResponseCode.TOPIC_NOT_EXIST -> ROUTE_IS_OLD;
            case ResponseCode.INVALID_PARAMETER -> isUnknownQueue(text) ? ROUTE_IS_OLD : REFUSED;
            case ResponseCode.MESSAGE_ILLEGAL -> text.contains("message key is missing") ? KEY_IS_MISSING : ILLEGAL;
            case ResponseCode.LMQ_QUOTA_EXCEEDED -> NO_MORE_LIGHT_QUEUES;
            case ResponseCode.NOT_LEADER_FOR_QUEUE -> STATIC_TOPIC;
            default -> REFUSED;
        };
    }

    private static SendResult ofSystemError(String remark) {
        if (AccessDenial.isIn(remark)) {
            return NOT_PERMITTED;
        }
        if (remark.startsWith("create mapped file failed") || remark.startsWith("broker unable to service")) {
            return CLOSED;
        }
        if (remark.contains("message body size exceeded")) { // a batch in RocketMQ 5
            return ILLEGAL;
        }
        if (remark.startsWith("[LMQ_CONSUME_QUEUE_NUM_EXCEEDED]")) { // 4.9
            return NO_MORE_LIGHT_QUEUES;
        }
        return isUnknownQueue(remark) ? ROUTE_IS_OLD : FAILED; // releases up to 5.2 have no other code for it
    }

    private static boolean isUnknownQueue(String remark) {
        return remark.startsWith("request queueId[");
    }
}
