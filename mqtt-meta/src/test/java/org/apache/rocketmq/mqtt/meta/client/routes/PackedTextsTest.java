// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.topic.SipHash;
import org.junit.jupiter.api.Test;

final class PackedTextsTest {

    private final PackedTexts texts = new PackedTexts(new SipHash(1, 2));

    private static List<String> all(PackedTexts texts) {
        List<String> all = new ArrayList<>();
        texts.forEach(all::add);
        return all;
    }

    @Test
    void behavesLikeASetWhileItGrows() {
        Random random = new Random(1);
        Set<String> expected = new HashSet<>();
        for (int i = 0; i < 40_000; i++) {
            String text = "gerät/" + random.nextInt(20_000);
            boolean isAdded = random.nextInt(4) > 0;
            assertThat(texts.contains(text)).isEqualTo(expected.contains(text));
            assertThat(texts.set(text, isAdded)).isEqualTo(isAdded ? expected.add(text) : expected.remove(text));
        }

        assertThat(all(texts).stream().sorted().toList())
                .isEqualTo(expected.stream().sorted().toList());
    }

    @Test
    void keepsTheLongestText() {
        String longest = "x".repeat(65_535);
        texts.set(longest, true);

        assertThat(all(texts)).containsExactly(longest);
        assertThat(texts.contains(longest.substring(1))).isFalse();
    }

    @Test
    void copyChangesAlone() {
        texts.set("a", true);
        PackedTexts copy = new PackedTexts(texts);
        copy.set("a", false);
        copy.set("b", true);

        assertThat(all(texts)).containsExactly("a");
        assertThat(all(copy)).containsExactly("b");
    }
}
