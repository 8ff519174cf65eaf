// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileUsersTest {
    @Test
    void knowsAUserOfTheFileBeforeTheGatewayHasLoadedIt(@TempDir Path folder) throws IOException {
        FileUsers users = new FileUsers(folder.resolve("users"), Optional::empty);
        assertThat(users.names()).isEmpty();

        Files.writeString(users.path(), "a:" + users.hashOf("a", "secret", true, null) + "\n");

        assertThat(users.names()).containsExactly("a");
    }
}
