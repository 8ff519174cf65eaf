// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

final class RefusedRequestsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final RefusedRequests refusals = new RefusedRequests(nanos::get);

    private void refuse(int code) {
        assertThat(refusals.add(
                        RequestCode.PULL_MESSAGE, "a", "pull", RemotingCommand.createResponseCommand(code, "no")))
                .hasMessage("pull: code " + code + ", no");
    }

    @Test
    void showsAFailureInsideTheBrokerOnlyIfItLasts() {
        refuse(ResponseCode.SYSTEM_ERROR);
        assertThat(refusals.describe()).isEmpty();

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
        refuse(ResponseCode.SYSTEM_ERROR);
        assertThat(refusals.describe()).containsExactly("pulls: code 1, no");
    }

    @Test
    void forgetsARefusalThatIsNotRepeated() {
        refuse(ResponseCode.NO_PERMISSION);
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(5));
        assertThat(refusals.describe()).containsExactly("pulls: code 16, no");

        nanos.incrementAndGet();
        assertThat(refusals.describe()).isEmpty();
    }
}
