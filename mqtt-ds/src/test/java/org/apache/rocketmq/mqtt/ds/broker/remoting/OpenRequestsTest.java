// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.ds.broker.remoting.OpenRequests.Pending;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;

final class OpenRequestsTest {
    private static final long TIMEOUT = 100;

    private final OpenRequests requests = new OpenRequests();
    private final Pending first = new Pending(0, TIMEOUT, false);
    private final Pending second = new Pending(0, TIMEOUT, false);
    private final int firstNumber = requests.add(first);
    private final int secondNumber = requests.add(second);

    @Test
    void theTimeOfARequestCountsFromTheAnswerToTheOneBefore() {
        answer(firstNumber);

        assertThat(lateAt(TIMEOUT)).isEmpty();
        assertThat(lateAt(2 * TIMEOUT)).containsExactly(second);
    }

    @Test
    void answersToLaterRequestsDoNotKeepALostOneOpen() {
        answer(secondNumber);

        assertThat(lateAt(TIMEOUT)).containsExactly(first);
    }

    @Test
    void aPauseOfTheGatewayDoesNotCount() {
        requests.postponeAll(1_000);

        assertThat(lateAt(1_000)).isEmpty();
        assertThat(lateAt(1_000 + TIMEOUT)).containsExactly(first, second);
    }

    private void answer(int number) {
        RemotingCommand response = RemotingCommand.createResponseCommand(0, "");
        response.setOpaque(number);
        requests.answered(response);
    }

    private List<Pending> lateAt(long nanos) {
        return requests.removeLate(nanos, since -> {});
    }
}
