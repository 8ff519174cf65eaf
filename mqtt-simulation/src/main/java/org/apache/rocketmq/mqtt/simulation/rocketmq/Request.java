// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.rocketmq;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;

/** A request of the remoting protocol, and the way back for its answer. */
record Request(int code, Map<String, String> fields, ByteBuffer body, Consumer<RemotingCommand> answers) {
    String text(String name) {
        return Objects.requireNonNull(fields.get(name), name);
    }

    long number(String name) {
        return Long.parseLong(text(name));
    }

    QueueKey queue() {
        return new QueueKey(text("topic"), (int) number("queueId"));
    }

    void succeed() {
        answer(ResponseCode.SUCCESS, null);
    }

    void succeed(byte[] content) {
        answer(ResponseCode.SUCCESS, content);
    }

    /** @param header names and values in turn */
    void answer(int result, byte @Nullable [] content, Object... header) {
        RemotingCommand answer = RemotingCommand.createResponseCommand(result, null);
        for (int i = 0; i < header.length; i += 2) {
            answer.addExtField(header[i].toString(), header[i + 1].toString());
        }
        answer.setBody(content);
        answers.accept(answer);
    }

    void refuse(int result, String remark) {
        answers.accept(RemotingCommand.createResponseCommand(result, remark));
    }

    void refuseAsUnknown() {
        refuse(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, " request type " + code + " not supported");
    }

    void refuseTopic(String topic) {
        refuse(ResponseCode.TOPIC_NOT_EXIST, "topic[" + topic + "] not exist");
    }
}
