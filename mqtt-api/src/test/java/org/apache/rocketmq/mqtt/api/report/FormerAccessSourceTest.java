// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A plug-in of format 3 implements only the deprecated methods, which the API reaches through the present ones. */
@SuppressWarnings("deprecation")
final class FormerAccessSourceTest {

    private final List<String> users = new ArrayList<>();
    private final AccessSource.Users plugin = new AccessSource.Users() {
        @Override
        public List<String> names() {
            return users;
        }

        @Override
        public String hashOf(String name, String password, boolean isForScram) {
            return "hash of " + password;
        }

        @Override
        public boolean put(String name, String hash) {
            return !users.add(name);
        }

        @Override
        public boolean delete(String name) {
            return users.remove(name);
        }
    };

    @Test
    void changesTheUsersOfAPlugin() {
        assertThat(plugin.hashOf("anna", "secret", false, null)).isEqualTo("hash of secret");
        assertThat(plugin.changeFile("anna", "hash")).isFalse();
        assertThat(plugin.names()).containsExactly("anna");
        assertThat(plugin.changeFile("anna", null)).isTrue();
        assertThat(plugin.names()).isEmpty();
    }
}
