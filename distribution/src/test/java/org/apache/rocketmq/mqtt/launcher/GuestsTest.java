// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Accepted;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Credentials;
import org.apache.rocketmq.mqtt.common.port.Authenticator.Verdict;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.auth.AuthenticatorChain;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings.Method;
import org.junit.jupiter.api.Test;

final class GuestsTest {
    private static final Tenant ACME = new Tenant("acme");

    @Test
    void aGuestEntersATenantOnlyWhereNobodyLogsIn() {
        for (Method guests : List.of(new AccessSettings.Anonymous(), new AccessSettings.LocalAnonymous())) {
            assertThat(atEntranceOfAcme(guests)).isEqualTo(new Accepted("").in(ACME));
            assertThat(atEntranceOfAcme(new AccessSettings.Hmac("anna", "0123456789abcdef"), guests))
                    .isEqualTo(new Accepted(""));
        }
    }

    private static Verdict atEntranceOfAcme(Method... methods) {
        AccessFeed feed = new MemoryAccessStore().newFeed();
        try (AuthenticatorChain chain = AccessControl.authenticators(
                new AccessSettings(List.of(methods)),
                feed,
                Tenants.none(),
                names -> {},
                new CountingMeters(),
                Host.system())) {
            return chain.authenticate(new Credentials(new ClientId("c"), null, null, "127.0.0.1", null, ACME))
                    .toCompletableFuture()
                    .join();
        }
    }
}
