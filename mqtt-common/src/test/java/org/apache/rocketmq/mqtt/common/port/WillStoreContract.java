// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract of a {@link WillStore} with its {@link SessionStore}. Each test uses its own clients. */
public abstract class WillStoreContract {

    private Subject subject;
    private ClientId client;

    /** The stores to test, as one node sees them. */
    public record Subject(SessionStore sessions, WillStore wills) {}

    /** Returns the implementation to test. Tests may share it. */
    protected abstract Subject subject() throws Exception;

    /** Kills the node of the current subject, and returns the stores for its next run. */
    protected abstract Subject restarted() throws Exception;

    /** Simulates that one second has passed since the client's claim ended. A store with a real clock needs nothing. */
    protected void delayPasses(ClientId who) {}

    @BeforeEach
    final void chooseClient() throws Exception {
        subject = subject();
        client = new ClientId("client-" + UUID.randomUUID());
    }

    @Test
    void willOfANodeThatDiedIsDue_MQTT_3_1_2_8() throws Exception {
        Claim clean = claim(client, true, "clean").claim();
        Claim stored = claim(other(), false, "stored").claim();

        subject = restarted();
        List<DueWill> reported = listen();

        awaitReported(reported, clean, "clean");
        awaitReported(reported, stored, "stored");
    }

    @Test
    void keepsAllPropertiesOfAWill_MQTT_3_1_2_8() throws Exception {
        Will will = new Will(new TopicName("will/é"), Payload.ofUtf8("gone"), Qos.EXACTLY_ONCE, true);
        done(subject.sessions().claim(Claims.of(client, true, will)));

        subject = restarted();
        List<DueWill> reported = listen();

        Awaitility.await()
                .untilAsserted(() -> assertThat(reported).anySatisfy(due -> {
                    assertThat(due.claim().client()).isEqualTo(client);
                    assertThat(due.will().topic()).isEqualTo(will.topic());
                    assertThat(due.will().payload().utf8()).isEqualTo("gone");
                    assertThat(due.will().qos()).isEqualTo(Qos.EXACTLY_ONCE);
                    assertThat(due.will().retain()).isTrue();
                }));
    }

    @Test
    void releaseDropsTheWill_MQTT_3_1_2_10() throws Exception {
        done(subject.sessions().release(claim(client, true, "dropped").claim(), List.of()));
        ClientId third = new ClientId(client.value() + "-third");
        done(subject.sessions().release(claim(third, false, "dropped").claim(), List.of()));
        Claim kept = claim(other(), true, "kept").claim();

        subject = restarted();
        List<DueWill> reported = listen();

        awaitReported(reported, kept, "kept");
        assertThat(reported).extracting(due -> due.claim().client()).doesNotContain(client, third);
    }

    @Test
    void endOfAClaimMakesItsWillDue_MQTT_3_1_2_8() throws Exception {
        Claim ended = claim(client, true, "ended").claim();
        Claim published = claim(other(), false, "published").claim();

        assertThat(end(ended)).map(due -> due.will().payload().utf8()).hasValue("ended");
        assertThat(end(ended)).as("ended twice").map(DueWill::claim).hasValue(ended);
        assertThat(claim(client, true, null).overtaken()).isNull();
        end(published).ifPresent(due -> done(subject.wills().published(due)));
        assertThat(end(published)).isEmpty();

        subject = restarted();
        List<DueWill> reported = listen();
        awaitReported(reported, ended, "ended");
        assertThat(reported).extracting(DueWill::claim).doesNotContain(published);
    }

    @Test
    void endWithoutAWillOrAfterAReleaseReturnsNoWill() {
        assertThat(end(claim(client, true, null).claim())).isEmpty();
        Claim released = claim(client, false, "dropped").claim();
        done(subject.sessions().release(released, List.of()));

        assertThat(end(released)).isEmpty();

        Claimed next = claim(client, false, null);
        assertThat(next.isPresent()).isTrue();
        assertThat(next.overtaken()).isNull();
    }

    private Optional<DueWill> end(Claim claim) {
        return done(subject.sessions().end(claim, List.of()));
    }

    @Test
    void laterClaimReceivesTheWillOfTheEarlierOne_MQTT_3_1_4_2() {
        Claim early = claim(client, true, "early").claim();

        DueWill overtaken = claim(client, false, "late").overtaken();

        assertThat(overtaken).isNotNull();
        assertThat(overtaken.claim()).isEqualTo(early);
        assertThat(overtaken.will().payload().utf8()).isEqualTo("early");
    }

    @Test
    void onlyOneClaimReceivesAWill() {
        claim(client, true, "early");
        assertThat(claim(client, true, null).overtaken()).isNotNull();

        assertThat(claim(client, true, null).overtaken()).isNull();
    }

    @Test
    void receivedWillIsDueUntilItIsPublished() throws Exception {
        claim(client, true, "published");
        DueWill published = claim(client, true, null).overtaken();
        assertThat(published).isNotNull();
        claim(other(), true, "forgotten");
        DueWill forgotten = claim(other(), true, null).overtaken();
        assertThat(forgotten).isNotNull();
        done(subject.wills().published(published));

        subject = restarted();
        List<DueWill> reported = listen();

        awaitReported(reported, forgotten.claim(), "forgotten");
        assertThat(reported).extracting(DueWill::claim).doesNotContain(published.claim());
    }

    @Test
    void reportsAWillAgainUntilItIsPublished() throws Exception {
        Claim first = claim(client, true, "first").claim();
        subject = restarted();
        awaitReported(listen(), first, "first");

        Claim second = claim(other(), true, "second").claim();
        subject = restarted();
        List<DueWill> again = listen();
        awaitReported(again, first, "first");
        awaitReported(again, second, "second");
        again.stream()
                .filter(due -> due.claim().equals(first))
                .findAny()
                .ifPresent(due -> done(subject.wills().published(due)));

        subject = restarted();
        List<DueWill> last = listen();
        awaitReported(last, second, "second");
        assertThat(last).extracting(DueWill::claim).doesNotContain(first);
    }

    @Test
    void acceptsASecondPublished() {
        claim(client, true, "will");
        DueWill due = claim(client, true, null).overtaken();
        assertThat(due).isNotNull();

        done(subject.wills().published(due));
        done(subject.wills().published(due));
    }

    @Test
    void willIsDueAfterItsDelay_MQTT5_3_1_2_8() throws Exception {
        List<DueWill> reported = listen();
        Claim claim = claim(client, false, 100, delayed(1)).claim();
        assertThat(end(claim)).isEmpty();

        delayPasses(client);

        awaitReported(reported, claim, "delayed");
        assertThat(reported).hasSize(1);
        assertThat(reported.get(0).will()).usingRecursiveComparison().isEqualTo(delayed(1));
        done(subject.wills().published(reported.get(0)));
        assertThat(claim(client, false, 100, null).isPresent()).isTrue();
    }

    @Test
    void resumedSessionCancelsItsDelayedWill_MQTT5_3_1_3_9() throws Exception {
        Claim claim = claim(client, false, 100, delayed(1_000)).claim();
        assertThat(end(claim)).isEmpty();
        Claim others =
                claim(other(), false, ClaimRequest.LONGEST, delayed(1_000)).claim();
        assertThat(end(others)).isEmpty();

        assertThat(claim(client, false, 100, null).overtaken()).isNull();
        assertThat(claim(other(), false, null).overtaken())
                .as("with MQTT 3.1.1")
                .isNull();

        assertThat(end(claim)).isEmpty();
        assertThat(claim(client, true, 0, null).overtaken()).isNull();
        assertThat(claim(other(), true, 0, null).overtaken()).isNull();
    }

    @Test
    void cleanStartEndsTheDelayOfAWill_MQTT5_3_1_2_8() {
        Claim claim = claim(client, false, 100, delayed(1_000)).claim();
        assertThat(end(claim)).isEmpty();

        DueWill overtaken = claim(client, true, 100, null).overtaken();

        assertThat(overtaken).usingRecursiveComparison().isEqualTo(new DueWill(claim, delayed(1_000)));
        assertThat(claim(client, true, 100, null).overtaken()).isNull();
    }

    @Test
    void takeoverPublishesADelayedWillOnlyIfTheSessionEnds_MQTT5_3_1_4_3() {
        claim(client, false, 100, delayed(1_000));
        assertThat(claim(client, false, 100, delayed(1_000)).overtaken()).isNull();
        assertThat(claim(client, true, 100, delayed(1_000)).overtaken())
                .as("Clean Start")
                .isNotNull();
        assertThat(claim(client, false, 0, delayed(1_000)).overtaken()).isNull();
        assertThat(claim(client, false, 100, delayed(0)).overtaken())
                .as("expiry 0")
                .isNotNull();
        assertThat(claim(client, false, 100, null).overtaken()).as("delay 0").isNotNull();
    }

    @Test
    void endOfTheSessionEndsTheDelayOfItsWill_MQTT5_3_1_2_8() {
        Claim without = claim(client, false, 0, delayed(1_000)).claim();
        assertThat(end(without)).map(DueWill::claim).hasValue(without);

        Claim shortened = claim(client, false, 100, delayed(1_000)).claim();
        assertThat(done(subject.sessions().end(shortened, List.of(new SessionChange.ExpiresAfter(0)))))
                .map(DueWill::claim)
                .hasValue(shortened);
    }

    @Test
    void releaseDropsADelayedWill_MQTT5_3_1_2_10() {
        done(subject.sessions()
                .release(claim(client, false, 100, delayed(1_000)).claim(), List.of()));

        assertThat(claim(client, true, 0, null).overtaken()).isNull();
    }

    @Test
    void delayedWillOfANodeThatDiedWaitsForItsClient_MQTT5_3_1_3_9() throws Exception {
        Claim delayed = claim(client, false, 100, delayed(1_000)).claim();
        Claim due = claim(other(), false, 100, delayed(0)).claim();

        subject = restarted();
        List<DueWill> reported = listen();

        awaitReported(reported, due, "delayed");
        assertThat(reported).extracting(DueWill::claim).doesNotContain(delayed);
        Claimed resumed = claim(client, false, 100, null);
        assertThat(resumed.isPresent()).isTrue();
        assertThat(resumed.overtaken()).isNull();
    }

    private static Will delayed(long seconds) {
        PublishProperties properties = new PublishProperties(
                true,
                0,
                "text/plain",
                new TopicName("answer"),
                Payload.ofUtf8("request"),
                List.of(new UserProperty("é", "1"), new UserProperty("é", "2")));
        return new Will(
                new TopicName("will"), Payload.ofUtf8("delayed"), Qos.EXACTLY_ONCE, true, seconds, 60, properties);
    }

    private Claimed claim(ClientId who, boolean cleanStart, long expirySeconds, @Nullable Will will) {
        return done(subject.sessions().claim(new ClaimRequest(who, cleanStart, expirySeconds, will, Map.of())));
    }

    private ClientId other() {
        return new ClientId(client.value() + "-other");
    }

    private Claimed claim(ClientId who, boolean clean, @Nullable String payload) {
        Will will = payload == null
                ? null
                : new Will(new TopicName("will"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false);
        return done(subject.sessions().claim(Claims.of(who, clean, will)));
    }

    private List<DueWill> listen() {
        List<DueWill> reported = new CopyOnWriteArrayList<>();
        subject.wills().listen(reported::add);
        return reported;
    }

    private static void awaitReported(List<DueWill> reported, Claim claim, String payload) {
        Awaitility.await()
                .untilAsserted(() -> assertThat(reported).anySatisfy(due -> {
                    assertThat(due.claim()).isEqualTo(claim);
                    assertThat(due.will().payload().utf8()).isEqualTo(payload);
                }));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }
}
