// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileUsersTest {
    @Test
    void eachChangeIsWrittenAndLoaded(@TempDir Path folder) {
        AtomicInteger reloads = new AtomicInteger();
        FileUsers users = new FileUsers(folder.resolve("users"), Optional::empty, reloads::incrementAndGet);

        assertThat(users.changeFile("a", users.hashOf("a", "secret", true, null)))
                .isFalse();
        assertThat(users.names()).containsExactly("a");
        assertThat(users.changeFile("a", null)).isTrue();
        assertThat(users.names()).isEmpty();
        assertThat(reloads).hasValue(2);
    }

    @Test
    void replacesOnlyARegularFile(@TempDir Path folder) {
        FileUsers users = new FileUsers(folder, Optional::empty, () -> {});

        assertThatThrownBy(() -> users.changeFile("a", null)).hasMessageContaining("usersFile: no file");
    }
}
