// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.junit.jupiter.api.Test;

final class MemberWatchTest implements MemberWatch.Connections {

    private final Map<String, List<String>> dns = new HashMap<>(Map.of("a", List.of("127.0.0.1")));
    private final Set<String> silent = new HashSet<>();
    private final Set<String> broken = new HashSet<>();
    private final List<String> replaced = new ArrayList<>();
    private final MemberWatch watch = new MemberWatch(
            this,
            name -> dns.getOrDefault(name, List.of()).stream()
                    .map(Network::addressOf)
                    .toList());

    @Override
    public Collection<String> members() {
        return List.of("a:1", "b:1");
    }

    @Override
    public boolean isSilent(String member) {
        return silent.contains(member);
    }

    @Override
    public boolean isBroken(String member) {
        return broken.remove(member);
    }

    @Override
    public void replace(String member) {
        replaced.add(member);
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            watch.check();
        }
    }

    @Test
    void replacesTheConnectionsOnceWhenANameLeadsElsewhere() {
        check(1);
        dns.put("a", List.of("127.0.0.2"));
        check(3);
        assertThat(replaced).containsExactly("a:1");
    }

    @Test
    void connectsAgainWhenANameGetsItsFirstAddress() {
        check(2);
        dns.put("b", List.of("127.0.0.2"));
        check(2);
        assertThat(replaced).containsExactly("b:1");
    }

    @Test
    void keepsTheConnectionsWhileDnsFailsOrChangesTheOrder() {
        dns.put("a", List.of("127.0.0.1", "127.0.0.2"));
        check(1);
        dns.clear();
        check(1);
        dns.put("a", List.of("127.0.0.2", "127.0.0.1"));
        check(2 * MemberWatch.SILENT_CHECKS);
        assertThat(replaced).isEmpty();
    }

    @Test
    void replacesABrokenConnectionAtOnce() {
        broken.add("b:1");
        check(1);
        assertThat(replaced).containsExactly("b:1");
    }

    @Test
    void replacesTheConnectionsAfterEachUnbrokenSilence() {
        silent.add("a:1");
        check(MemberWatch.SILENT_CHECKS - 1);
        silent.clear();
        check(1);
        silent.add("a:1");
        check(MemberWatch.SILENT_CHECKS - 1);
        assertThat(replaced).isEmpty();

        check(MemberWatch.SILENT_CHECKS + 1);
        assertThat(replaced).containsExactly("a:1", "a:1");
    }
}
