// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecretCertificateTest {

    /** Nodes of different releases must derive the same key. The value is from Python's {@code pbkdf2_hmac}. */
    @Test
    void derivesTheKeyWithPbkdf2(@TempDir Path folder) throws IOException {
        SecretCertificate.write(folder, "the secret", List.of("a:8081"));

        String text = Files.readString(folder.resolve("key.pem")).replaceAll("-----.*-----", "");
        assertThat(HexFormat.of().formatHex(Base64.getMimeDecoder().decode(text)))
                .endsWith("cdce30c477b4bc6083d4d718281e532317d47a09d7d8f1d683f2e6c0990a9acc");
    }
}
