// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.access.AclDefault;
import org.apache.rocketmq.mqtt.cs.auth.FileAuthenticator;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.cs.auth.StoredUsers;
import org.apache.rocketmq.mqtt.launcher.config.AclChoice;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three gateways whose requests to the metadata are delayed, reordered and lost. All have the same old files. */
final class AccessAgreementTest {
    private static final int CHANGES = 1_000;
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final String HASH =
            PasswordHash.ofScram(Host.system(), new byte[] {1}).text();
    private static final Authorizer.Person CLIENT = new Authorizer.Person(new ClientId("c"), "", "192.0.2.1");

    private final MemoryAccessStore metadata = new MemoryAccessStore();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final List<Runnable> network = new ArrayList<>();
    private final List<Run> gateways = new ArrayList<>();
    private final Set<String> users = new HashSet<>(NAMES);
    private final Map<String, String> secrets = new HashMap<>();
    private final Map<String, Long> revokedAt = new HashMap<>();
    private String openTopic = "none";
    private long nanos;

    @TempDir
    private Path folder;

    /** A gateway from its start to its death, and its link to the metadata. */
    private final class Run implements AccessStore {
        final AccessFeed feed = new AccessFeed(this, Runnable::run, () -> nanos);
        final Tokens tokens = new Tokens(folder.resolve("tokens"), Map.of(), InstantSource.system(), feed);
        final Authorizer rules = AccessControl.authorizer(
                new AclChoice(Optional.empty(), AclDefault.DENY, Optional.empty(), true),
                true,
                feed,
                Tenants.none(),
                scheduler,
                new CountingMeters(),
                Host.system());
        final FileAuthenticator logins = new FileAuthenticator(
                Host.system(),
                new FileAuthenticator.Settings(folder.resolve("users"), 1, ""),
                StoredUsers.of(feed, Tenants.none(), names -> {}),
                false,
                scheduler,
                new CountingMeters());

        /** Secrets and topics that this run must never accept, because it has confirmed a later change. */
        final Set<String> ended = new HashSet<>(revokedAt.keySet());

        boolean isCutOff;

        private <T> CompletionStage<T> call(Supplier<CompletionStage<T>> request) {
            return hop().thenCompose(sent -> request.get()).thenCompose(answer -> hop().thenApply(back -> answer));
        }

        private CompletionStage<Void> hop() {
            CompletableFuture<Void> arrived = new CompletableFuture<>();
            network.add(() -> {
                if (isCutOff) {
                    arrived.completeExceptionally(new GatewayException(Category.RETRY, "cut off"));
                } else {
                    arrived.complete(null);
                }
            });
            return arrived;
        }

        @Override
        public CompletionStage<Boolean> write(String kind, List<Edit> edits) {
            return metadata.write(kind, edits);
        }

        @Override
        public CompletionStage<List<Row>> find(String kind, List<String> names) {
            return call(() -> metadata.find(kind, names));
        }

        @Override
        public CompletionStage<List<Row>> list(String kind, String prefix, String after, int most) {
            return call(() -> metadata.list(kind, prefix, after, Math.min(most, 2)));
        }

        /** A short log, so that partitions cause gaps. */
        @Override
        public CompletionStage<Log> logAfter(long revision) {
            return call(() -> metadata.logAfter(revision)
                    .thenApply(log -> log.latest() - revision > 20 ? new Log(null, log.latest(), log.latest()) : log));
        }

        @Override
        public void listen(Runnable changed) {
            metadata.listen(() -> {
                if (!isCutOff) {
                    network.add(changed);
                }
            });
        }

        boolean accepts(String secretOrTopic) {
            return tokens.find(secretOrTopic) != null
                    || (feed.isCurrent()
                            && rules.mayPublish(CLIENT, new TopicName(secretOrTopic), Qos.AT_MOST_ONCE, false));
        }

        /** A login without a password needs no other thread. */
        CompletionStage<Boolean> knows(String user) {
            return logins.authenticate(new Authenticator.Credentials(CLIENT.client(), user, null, CLIENT.address()))
                    .thenApply(Authenticator.Refused.class::isInstance);
        }

        void kill() {
            isCutOff = true;
            logins.close();
        }
    }

    @AfterEach
    void stop() {
        gateways.forEach(Run::kill);
        scheduler.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void gatewaysAgreeAndNothingRevokedReturns(long seed) throws IOException {
        Random random = new Random(seed);
        NAMES.forEach(name -> secrets.put(name, "old-" + name));
        Files.write(
                folder.resolve("users"),
                NAMES.stream().map(name -> name + ":" + HASH).toList());
        Files.write(
                folder.resolve("tokens"),
                NAMES.stream()
                        .map(name -> name + " admin " + Token.hashOf("old-" + name))
                        .toList());
        gateways.addAll(List.of(new Run(), new Run(), new Run()));

        for (int i = 1; i <= CHANGES; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(500);
            disturb(random);
            change(random, NAMES.get(random.nextInt(NAMES.size())), "new-" + i);
            deliver(random, random.nextInt(50));
            checkRevoked(gateways.get(i % gateways.size()));
            if (i % 100 == 0) {
                checkAgreement(random);
            }
        }
    }

    private void disturb(Random random) {
        int index = random.nextInt(gateways.size());
        Run gateway = gateways.get(index);
        int fate = random.nextInt(30);
        if (fate == 0) {
            gateway.kill();
            gateways.set(index, new Run());
        } else if (fate <= 2) {
            gateway.isCutOff = !gateway.isCutOff;
        } else {
            Set<String> before = Set.copyOf(revokedAt.keySet());
            CompletionStage<Void> _ = gateway.feed.catchUp().thenRun(() -> gateway.ended.addAll(before));
        }
    }

    private void change(Random random, String name, String fresh) {
        Tokens tokens = gateways.get(random.nextInt(gateways.size())).tokens;
        var _ = switch (random.nextInt(5)) {
            case 0 -> {
                revoked(secrets.put(name, fresh));
                yield tokens.store(new Token(name, Role.ADMIN, Token.hashOf(fresh), null));
            }
            case 1 -> {
                revoked(secrets.remove(name));
                yield tokens.revoke(name);
            }
            case 2 -> {
                revoked(openTopic);
                openTopic = fresh;
                yield metadata.write(
                        AccessStore.RULES,
                        List.of(new AccessStore.Edit(AccessStore.RULES, "allow publish topic=" + fresh)));
            }
            default -> {
                boolean isAdded = !users.remove(name) && users.add(name);
                yield metadata.write(
                        AccessStore.USERS, List.of(new AccessStore.Edit(name, isAdded ? HASH : AccessStore.REVOKED)));
            }
        };
    }

    private void revoked(@Nullable String secretOrTopic) {
        if (secretOrTopic != null) {
            revokedAt.put(secretOrTopic, nanos);
        }
    }

    private void deliver(Random random, int most) {
        for (int i = 0; i < most && !network.isEmpty(); i++) {
            network.remove(random.nextInt(network.size())).run();
        }
    }

    private void checkRevoked(Run gateway) {
        revokedAt.forEach((revoked, at) -> {
            if (nanos - at >= AccessFeed.CONFIRMED_FOR.toNanos()) {
                gateway.ended.add(revoked);
            }
        });
        assertThat(gateway.ended).noneMatch(gateway::accepts);
    }

    private void checkAgreement(Random random) {
        for (Run gateway : gateways) {
            gateway.isCutOff = false;
            gateway.feed.check();
            deliver(random, Integer.MAX_VALUE);
            Map<String, CompletionStage<Boolean>> known =
                    NAMES.stream().collect(Collectors.toMap(name -> name, gateway::knows));
            deliver(random, Integer.MAX_VALUE);

            known.forEach((name, isKnown) -> assertThat(isKnown).as(name).isCompletedWithValue(users.contains(name)));
            assertThat(secrets.values()).allMatch(gateway::accepts);
            assertThat(openTopic).matches(gateway::accepts);
            assertThat(revokedAt.keySet()).noneMatch(gateway::accepts);
        }
    }
}
