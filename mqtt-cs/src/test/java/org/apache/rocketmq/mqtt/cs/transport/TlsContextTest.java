// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStoreException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TestIdentity;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Clients;
import org.apache.rocketmq.mqtt.cs.TlsSettings.Library;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsContextTest {

    @Test
    void checksAResumedSessionAgainstAnExpiredList(@TempDir Path folder) {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("server").write(folder, "server");
        Clients clients = new Clients(
                authority.file(), true, authority.revoke("root", Instant.now().minusSeconds(2)));
        TlsSettings settings =
                TestSettings.tls(files.certificate(), files.key(), clients, Library.AUTO, TestSettings.TLS_RELOAD);
        TlsContext context = new TlsContext(Host.system(), settings, false, new CountingMeters());
        X509Certificate[] chain = {authority.client("device").certificate()};

        assertThatThrownBy(() -> context.checkAgain(new EmbeddedChannel(), chain))
                .hasMessageStartingWith("the revocation list of CN=root expired at");
    }

    private static TlsContext withList(Path folder, TestAuthority authority, Path list) {
        TlsFiles files = authority.server("server").write(folder, "server");
        Clients clients = new Clients(authority.file(), true, list);
        TlsSettings settings =
                TestSettings.tls(files.certificate(), files.key(), clients, Library.AUTO, TestSettings.TLS_RELOAD);
        return new TlsContext(Host.system(), settings, false, new CountingMeters());
    }

    /** Returns the events that the connection gets from now on. */
    private static List<Object> connect(TlsContext context, TestIdentity device) throws CertificateException {
        List<Object> events = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.add(event);
            }
        });
        context.checkAgain(channel, new X509Certificate[] {device.certificate()});
        return events;
    }

    @Test
    void refusesAHandshakeThatBeganBeforeTheNewList(@TempDir Path folder) {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TestIdentity lost = authority.client("lost");
        TlsContext context = withList(folder, authority, authority.revoke("root"));

        authority.revoke("root", lost);
        context.reloadIfChanged();

        assertThatThrownBy(() -> connect(context, lost)).hasMessage("the certificate was revoked");
    }

    @Test
    void aNewListReachesOnlyTheConnectionsThatItNames(@TempDir Path folder) throws CertificateException {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TestIdentity lost = authority.client("lost");
        TlsContext context = withList(folder, authority, authority.revoke("root"));
        List<Object> ofLost = connect(context, lost);
        List<Object> ofOther = connect(context, authority.client("other"));

        authority.revoke("root", lost);
        context.reloadIfChanged();

        assertThat(ofLost).containsExactly(Fault.REVOKED_CERTIFICATE);
        assertThat(ofOther).isEmpty();
    }

    @Test
    void anErrorHasItsCauses() {
        Exception error = new SSLException("no context", new IOException(new KeyStoreException("wrong chain")));

        assertThat(Causes.of(error)).isEqualTo("no context: java.security.KeyStoreException: wrong chain");
    }

    /** BoringSSL refuses some certificates of clients that the JDK accepts. */
    @ParameterizedTest
    @CsvSource({
        "AUTO, false, true",
        "AUTO, true, false",
        "BORINGSSL, false, true",
        "BORINGSSL, true, true",
        "JDK, false, false",
        "JDK, true, false"
    })
    @EnabledOnOs(OS.LINUX)
    void usesBoringSsl(Library library, boolean withClientCertificates, boolean expected, @TempDir Path folder) {
        TestAuthority authority = TestAuthority.in(folder, "root");
        TlsFiles files = authority.server("server").write(folder, "server");
        TlsSettings settings = TestSettings.tls(
                files.certificate(),
                files.key(),
                withClientCertificates ? new Clients(authority.file(), false, null) : null,
                library,
                TestSettings.TLS_RELOAD);
        TlsContext context = new TlsContext(Host.system(), settings, false, new CountingMeters());
        assertThat(context.library()).isEqualTo(expected ? "BoringSSL" : "JDK");
    }
}
