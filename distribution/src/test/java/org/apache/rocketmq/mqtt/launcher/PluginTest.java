// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.launcher.config.AccessSettings;
import org.apache.rocketmq.mqtt.launcher.config.AclChoice;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class PluginTest {

    /** Accepts one user. */
    public static class One implements Authenticator {
        private final Verdict verdict;

        public One() {
            this(Map.of("user", "nobody"));
        }

        public One(Map<String, String> properties) {
            verdict = new Accepted(properties.getOrDefault("user", ""));
        }

        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials) {
            return CompletableFuture.completedStage(verdict);
        }

        @Override
        public String toString() {
            return verdict.toString();
        }
    }

    /** Has no parameters. */
    public static final class Simple extends One {
        public Simple() {
            super(Map.of("user", "simple"));
        }
    }

    /** Its constructor fails. */
    public static final class Broken extends One {
        public Broken() {
            throw new IllegalStateException("no database");
        }
    }

    /** The class cannot be loaded. */
    public static final class Unloadable extends One {
        static final int NUMBER = Integer.parseInt("x");
    }

    /** Has no suitable constructor. */
    static final class Hidden extends One {}

    private static Authenticator load(Class<?> type, Map<String, String> properties) {
        return Plugin.load(type.getName(), Authenticator.class, properties);
    }

    @Test
    void constructorReceivesProperties() {
        assertThat(load(One.class, Map.of("user", "alice")).toString()).contains("alice");
        assertThat(load(Simple.class, Map.of("user", "alice")).toString()).contains("simple");
    }

    @Test
    void saysWhyAClassCannotBeUsed() {
        assertThatThrownBy(() -> Plugin.load("com.example.Nowhere", Authenticator.class, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage(
                        "class com.example.Nowhere: not found (expected: a class on the class path, in a jar in ext/)");
        assertThatThrownBy(() -> load(String.class, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("class java.lang.String: is not a " + Authenticator.class.getName());
        assertThatThrownBy(() -> load(Broken.class, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("its constructor failed: java.lang.IllegalStateException: no database");
        assertThatThrownBy(() -> load(Unloadable.class, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("cannot be created: ");
        assertThatThrownBy(() -> load(Hidden.class, Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("cannot be created: ");
    }

    /** Without its authenticator or authorizer, a gateway must not start. */
    @Test
    void missingPluginStopsTheStart() {
        AccessSettings access = new AccessSettings(List.of(
                new AccessSettings.Own("com.example.Nowhere", Optional.empty()), new AccessSettings.Anonymous()));
        AclChoice acl = new AclChoice(
                Optional.empty(),
                AclDefault.DENY,
                Optional.of(new AccessSettings.Own("com.example.Nowhere", Optional.empty())),
                true);

        try (ThreadScheduler scheduler = new ThreadScheduler("plugin-test")) {
            assertThat(exitStatus(() -> AccessControl.authenticators(
                            access,
                            new MemoryAccessStore().newFeed(),
                            Tenants.none(),
                            names -> {},
                            new CountingMeters(),
                            Host.system())))
                    .isEqualTo(2);
            assertThat(exitStatus(() -> AccessControl.authorizer(
                            acl,
                            true,
                            new MemoryAccessStore().newFeed(),
                            Tenants.none(),
                            scheduler,
                            new CountingMeters(),
                            Host.system())))
                    .isEqualTo(2);
        }
    }

    private static int exitStatus(ThrowingCallable start) {
        return StartException.of(catchThrowableOfType(ConfigurationException.class, start))
                .exitStatus();
    }
}
