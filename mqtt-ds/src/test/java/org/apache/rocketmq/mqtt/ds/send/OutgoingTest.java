// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OutgoingTest {

    private final AtomicLong clock = new AtomicLong();
    private final PauseDetector pauses = new PauseDetector(clock::get);

    private Outgoing pending(@Nullable Once deduplication) {
        return new Outgoing(Map.of(), new byte[0], deduplication, false, pauses.now(), Long.MAX_VALUE, Host.system());
    }

    private static Once deduplication(boolean again) {
        return new Once("key", again, () -> true);
    }

    private void tickFor(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            clock.addAndGet(Duration.ofMillis(PauseDetector.TICK_MILLIS).toNanos());
            pauses.tick();
        }
    }

    private void pause() {
        clock.addAndGet(Duration.ofSeconds(2).toNanos());
    }

    @Test
    void aMessageThatOnlyWaitedNeedsNoSearch() {
        pauses.tick();
        Outgoing message = pending(deduplication(false));
        tickFor(60);
        assertThat(message.keyToFind(pauses)).isNull();
    }

    @Test
    void aMessageNeedsASearchAfterAPauseOfTheProcess() {
        pauses.tick();
        Outgoing message = pending(deduplication(false));
        tickFor(1);
        pause();
        assertThat(message.keyToFind(pauses)).isEqualTo("key");
        tickFor(1);
        long searchedAt = pauses.now();
        assertThat(message.keyToFind(pauses)).isEqualTo("key");
        message.notFound(searchedAt);
        assertThat(message.keyToFind(pauses)).isNull();
        pause();
        assertThat(message.keyToFind(pauses)).isEqualTo("key");
    }

    @Test
    void aMessageThatMayBeStoredNeedsASearchIfItHasAKey() {
        assertThat(pending(deduplication(true)).keyToFind(pauses)).isEqualTo("key");
        pauses.tick();
        Outgoing withoutKey = pending(null);
        pause();
        assertThat(withoutKey.keyToFind(pauses)).isNull();
    }

    @Test
    void aShortPauseDoesNotVoidASearch() {
        pauses.tick();
        Outgoing message = pending(deduplication(true));
        message.notFound(pauses.now());
        clock.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(message.keyToFind(pauses)).isNull();
    }

    @Test
    void countsPropertiesAsMemory() {
        Map<String, String> properties = Map.of("mqttUserProperties", "x".repeat(10_000));
        Outgoing message = new Outgoing(properties, new byte[1_000], null, false, 0, 0, Host.system());
        assertThat(message.weight()).isGreaterThan(11_000);
    }
}
