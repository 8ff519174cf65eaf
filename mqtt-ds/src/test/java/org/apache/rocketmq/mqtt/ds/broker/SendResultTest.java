// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.Again;
import org.apache.rocketmq.mqtt.ds.broker.SendResult.IsStored;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses to sends, with the texts of RocketMQ 4.9.7 and 5.5.0. */
final class SendResultTest {

    /** The codes of responses to sends. Each has a row in the table below. */
    private static final Set<String> OF_SENDS = Set.of(
            "SUCCESS",
            "SYSTEM_ERROR",
            "SYSTEM_BUSY",
            "FLUSH_DISK_TIMEOUT",
            "SLAVE_NOT_AVAILABLE",
            "FLUSH_SLAVE_TIMEOUT",
            "MESSAGE_ILLEGAL",
            "SERVICE_NOT_AVAILABLE",
            "NO_PERMISSION",
            "TOPIC_NOT_EXIST",
            "INVALID_PARAMETER",
            "FLOW_CONTROL",
            "NOT_LEADER_FOR_QUEUE",
            "GO_AWAY",
            "LMQ_QUOTA_EXCEEDED");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0    |                                                                   | STORED               | YES     | NO
            10   |                                                                   | STORED_NOT_FLUSHED   | YES     | NO
            11   |                                                                   | STORED_WITHOUT_SLAVE | YES     | NO
            12   |                                                                   | STORED_SLAVE_LATE    | YES     | NO
            2    | [REJECTREQUEST]system busy, start flow control for a while        | BUSY                 | NO      | YES
            2    | [OVERLOAD]system busy, start flow control for a while             | BUSY                 | NO      | YES
            2    | [TIMEOUT_CLEAN_QUEUE]broker busy, start flow control for a while  | BUSY                 | NO      | YES
            2    | [PCBUSY_CLEAN_QUEUE]broker busy, start flow control for a while   | BUSY                 | NO      | YES
            2    | [PC_SYNCHRONIZED]broker busy, start flow control for a while      | FAILED               | UNKNOWN | YES
            1    | [PC_SYNCHRONIZED]broker busy, start flow control for a while      | FAILED               | UNKNOWN | YES
            215  | flow control                                                      | BUSY                 | NO      | YES
            14   | service not available now. It may be caused by one of the following reasons | CLOSED     | NO      | YES
            1500 | please go away                                                    | CLOSED               | NO      | YES
            16   | the broker[127.0.0.1] sending message is forbidden                | CLOSED               | NO      | YES
            16   | User:mqtt has no permission to access Topic:a from 127.0.0.1, no matched policies. | NOT_PERMITTED | NO | NO
            16   | check signature failed.                                           | NOT_PERMITTED        | NO      | NO
            1    | AclException: No default permission for topic:a         | NOT_PERMITTED | NO | NO
            17   | topic[a] not exist, apply first please!                           | ROUTE_IS_OLD         | NO      | YES
            29   | request queueId[3] is illegal, TopicConfig [topicName=a           | ROUTE_IS_OLD         | NO      | YES
            1    | request queueId[3] is illegal, TopicConfig [topicName=a           | ROUTE_IS_OLD         | NO      | YES
            29   | The specified topic contains illegal characters                   | REFUSED              | UNKNOWN | NO
            1    | create mapped file failed, server is busy or broken.              | CLOSED               | NO      | YES
            1    | broker unable to service, until 2026-01-01                        | CLOSED               | NO      | YES
            1    | in-sync replicas not enough                                       | FAILED               | UNKNOWN | YES
            1    | UNKNOWN_ERROR                                                     | FAILED               | UNKNOWN | YES
            1    |                                                                   | FAILED               | UNKNOWN | YES
            13   | the message is illegal, maybe msg body or properties length not matched. | ILLEGAL       | NO      | NO
            13   |                                                                   | ILLEGAL              | NO      | NO
            13   | Required message key is missing                                   | KEY_IS_MISSING       | NO      | CHANGED
            2017 | [LMQ_CONSUME_QUEUE_NUM_EXCEEDED]lmq consume queue num exceeded.   | NO_MORE_LIGHT_QUEUES | NO      | CHANGED
            1    | [LMQ_CONSUME_QUEUE_NUM_EXCEEDED]broker config enableLmq           | NO_MORE_LIGHT_QUEUES | NO      | CHANGED
            501  | a-3 does not exit in request process of current broker broker-a   | STATIC_TOPIC         | NO      | NO
            """)
    void mapsEachResponse(int code, String remark, SendResult result, IsStored stored, Again again) {
        assertThat(SendResult.of(code, remark)).isEqualTo(result);
        assertThat(result.stored()).isEqualTo(stored);
        assertThat(result.again()).isEqualTo(again);
    }

    @Test
    void onlyDLedgerMayHaveStoredAMessageWithoutEnoughReplicas() {
        assertThat(SendResult.of(1, "in-sync replicas not enough", false)).isEqualTo(SendResult.CLOSED);
        assertThat(SendResult.of(1, "in-sync replicas not enough", true)).isEqualTo(SendResult.FAILED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            14 | the broker's disk is full [CL:  0.94 CQ:  0.94 INDEX:  0.94], messages are put to the slave | DISK_FULL
            14 | the broker's disk is full [CL:  0,10 CQ:  1,00 INDEX:  0,10], messages are put to the slave | DISK_FULL
            14 | the broker's disk is full [CL:  0.49 CQ:  0.49 INDEX: -1.00], messages are put to the slave | REFUSES
            1  | in-sync replicas not enough                                   | TOO_FEW_REPLICAS
            1  | create mapped file failed, server is busy or broken.          | REFUSES
            16 | the broker[127.0.0.1] sending message is forbidden            | READ_ONLY
            2  | [TIMEOUT_CLEAN_QUEUE]broker busy, start flow control          | SLOW
            2  | [PC_SYNCHRONIZED]broker busy, start flow control for a while  | SLOW
            """)
    void namesTheCauseOfARefusal(int code, String remark, Cause cause) {
        assertThat(SendMonitor.failureIn(SendResult.of(code, remark), remark))
                .isNotNull()
                .extracting(Failure::cause)
                .isEqualTo(cause);
    }

    @Test
    void treatsAllOtherCodesAsRefusals() throws Exception {
        Map<String, Integer> others = new HashMap<>();
        Set<String> known = new HashSet<>(OF_SENDS);
        for (Field code : ResponseCode.class.getFields()) {
            if (!known.remove(code.getName())) {
                others.put(code.getName(), code.getInt(null));
            }
        }
        assertThat(known).isEmpty();
        assertThat(others)
                .isNotEmpty()
                .allSatisfy(
                        (name, code) -> assertThat(SendResult.of(code, name)).isEqualTo(SendResult.REFUSED));
    }
}
