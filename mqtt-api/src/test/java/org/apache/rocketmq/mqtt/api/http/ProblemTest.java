// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.junit.jupiter.api.Test;

final class ProblemTest {

    @Test
    void tellsWhetherASmallerMessageOrALaterRequestWouldSucceed() {
        for (Category category : List.of(Category.REFUSED, Category.FATAL)) {
            assertThat(Problem.of(new CompletionException(GatewayException.tooLarge(category, "message of 5 bytes"))))
                    .isEqualTo(new Problem("Content Too Large", 413, "too_large", "message of 5 bytes", null, null));
        }
        assertThat(Problem.of(new GatewayException(Category.REFUSED, "no")).code())
                .isEqualTo("invalid_request");
        assertThat(Problem.of(new GatewayException(Category.RETRY, "busy")).code())
                .isEqualTo("unavailable");
    }
}
