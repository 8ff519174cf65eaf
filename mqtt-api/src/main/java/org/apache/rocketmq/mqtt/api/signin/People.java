// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.signin;

import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.apache.rocketmq.mqtt.api.access.Operators;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * The accounts of people, and their ways to sign in. Owns the threads {@code mqtt-sign-in-*}, which end when idle.
 * Requests without a token cause this work, so it must not occupy the threads of the API.
 */
public record People(Operators operators, Passwords passwords, Optional<ProviderSignIn> provider) {

    /** For each way. Further requests are answered with 503. */
    private static final int MAX_WAITING = 32;

    public static People of(
            AccessFeed feed, SignInSettings settings, PasswordHashing hashing, InstantSource clock, Host host) {
        ExecutorService hashes = host.newPool("mqtt-sign-in-password", 1, MAX_WAITING);
        ExecutorService requests = host.newPool("mqtt-sign-in-provider", 4, MAX_WAITING);
        Operators operators = new Operators(feed, clock, settings.duration());
        return new People(
                operators,
                new Passwords(operators, hashing, new GuessLimit(clock), hashes),
                settings.provider().map(each -> new ProviderSignIn(each, operators, requests, host)));
    }
}
