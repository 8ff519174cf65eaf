// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

final class AccessDenialTest {

    private static final RemotingCommand OF_5 = ScriptedServer.code(
            ResponseCode.NO_PERMISSION, "User:mqtt has no permission to access Topic:a from 127.0.0.1");
    private static final RemotingCommand OF_4_9 = ScriptedServer.code(
            ResponseCode.SYSTEM_ERROR,
            "org.apache.rocketmq.acl.common.AclException: No default permission for topic:a");

    private final AtomicLong clock = new AtomicLong();
    private final AccessDenial denial = new AccessDenial(new LogThrottle(clock::get));

    @Test
    void logsAMissingRightOnceAMinuteForEachServer() {
        assertThat(logs("a", RequestCode.PULL_MESSAGE, OF_5)).isTrue();
        assertThat(logs("a", RequestCode.PULL_MESSAGE, OF_4_9)).isFalse();
        assertThat(logs("a", RequestCode.SEND_MESSAGE_V2, OF_4_9)).isTrue();
        assertThat(logs("b", RequestCode.PULL_MESSAGE, OF_4_9)).isTrue();
        clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertThat(logs("a", RequestCode.PULL_MESSAGE, OF_5)).isTrue();
    }

    @Test
    void ignoresOtherErrors() {
        assertThat(logs("a", RequestCode.SEND_MESSAGE_V2, ScriptedServer.code(ResponseCode.SUCCESS, "")))
                .isFalse();
        assertThat(logs("a", RequestCode.SEND_MESSAGE_V2, ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "busy")))
                .isFalse();
        RemotingCommand closed =
                ScriptedServer.code(ResponseCode.NO_PERMISSION, "the broker[127.0.0.1] sending message is forbidden");
        assertThat(logs("a", RequestCode.SEND_MESSAGE_V2, closed)).isFalse();
        RemotingCommand off = ScriptedServer.code(ResponseCode.NO_PERMISSION, "recall failed, operation is forbidden");
        assertThat(logs("a", RequestCode.RECALL_MESSAGE, off)).isFalse();
    }

    private boolean logs(String server, int request, RemotingCommand response) {
        return denial.check(server, request, null, response);
    }
}
