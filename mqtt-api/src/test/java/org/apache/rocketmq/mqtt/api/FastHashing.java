// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.signin.PasswordHashing;

/** Hashes passwords without the cost that protects them. */
final class FastHashing implements PasswordHashing {

    volatile Runnable whileChecking = () -> {};

    volatile Runnable whileHashing = () -> {};

    @Override
    public String hash(String password) {
        whileHashing.run();
        return Token.hashOf(password);
    }

    @Override
    public boolean matches(String hash, String password) {
        whileChecking.run();
        return hash.equals(hash(password));
    }
}
