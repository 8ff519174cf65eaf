// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.mqtt.api.signin.PasswordHashing;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;

/** Hashes the passwords of operators like those of devices. */
public final class OperatorHashing implements PasswordHashing {

    @Override
    public String hash(String password) {
        return PasswordHash.of(Host.system(), password.getBytes(StandardCharsets.UTF_8))
                .text();
    }

    @Override
    public boolean matches(String hash, String password) {
        return PasswordHash.parse(hash).matches(password.getBytes(StandardCharsets.UTF_8));
    }
}
