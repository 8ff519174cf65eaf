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
public final class People {

    /** For each way. Further requests are answered with 503. */
    private static final int MAX_WAITING = 32;

    private final Operators operators;
    private final Passwords passwords;
    private final Optional<ProviderSignIn> provider;

    public People(AccessFeed feed, SignInSettings settings, PasswordHashing hashing, InstantSource clock, Host host) {
        ExecutorService hashes = host.newPool("mqtt-sign-in-password", 1, MAX_WAITING);
        ExecutorService requests = host.newPool("mqtt-sign-in-provider", 4, MAX_WAITING);
        operators = new Operators(feed, clock, settings.duration());
        passwords = new Passwords(operators, hashing, new GuessLimit(clock), hashes);
        provider = settings.provider().map(each -> new ProviderSignIn(each, operators, requests, host));
    }

    public Operators operators() {
        return operators;
    }

    public Passwords passwords() {
        return passwords;
    }

    public Optional<ProviderSignIn> provider() {
        return provider;
    }
}
