// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.apache.rocketmq.mqtt.cs.Bytes.frame;
import static org.apache.rocketmq.mqtt.cs.Bytes.number;
import static org.apache.rocketmq.mqtt.cs.Bytes.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;

/** What the tests of devices with little memory share. */
final class SmallDevices {

    static final int MESSAGES = 30;

    /** CONNACK, SUBACK and the messages, each with a fixed header, a topic and a payload. */
    static final int ANSWER_BYTES = 4 + 5 + MESSAGES * (3 + 6 + 200);

    private SmallDevices() {}

    /** Settings as in the shipped configuration, with a hundred further authorities. */
    static TlsSettings mutual(TlsFiles server, TestAuthority authority, TlsSettings.Library library)
            throws IOException {
        Path folder = authority.file().resolveSibling("others");
        StringBuilder all = new StringBuilder(Files.readString(authority.file()));
        for (int i = 0; i < 100; i++) {
            all.append(Files.readString(TestAuthority.in(folder, "an authority of other devices " + i)
                    .file()));
        }
        Path bundle = Files.writeString(folder.resolve("bundle.pem"), all);
        return new TlsSettings(
                server.certificate(),
                server.key(),
                new TlsSettings.Clients(bundle, true, null),
                TlsSettings.PROTOCOLS,
                TlsSettings.CIPHERS,
                library,
                TestSettings.TLS_RELOAD,
                false,
                Duration.ofSeconds(30));
    }

    /** A subscriber of {@code t/#} gets these messages at once. */
    static void retainMessages(InetSocketAddress server) throws IOException {
        try (RawClient service = RawClient.connected(server, "service")) {
            for (int i = 0; i < MESSAGES; i++) {
                service.send(frame(0x33, text("t/" + (10 + i)), number(1), new byte[200]));
                assertThat(service.receive(4)).isEqualTo("40020001");
            }
        }
    }
}
