// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.api.http.HttpServer;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.launcher.config.AdminSettings;
import org.junit.jupiter.api.Test;

/** Monitoring for earlier builds finds its pages. */
final class FormerPagesTest {

    /** A path in the constants of a class file: after its length, and before the type of the next constant. */
    private static final Pattern PATH = Pattern.compile("(?<=\\x00[\\x02-\\x1F])/[a-z]+(?=[\\x00-\\x1F])");

    @Test
    void pagesAreKept() throws Exception {
        FormerList.assertKept("pages.txt", offered());
    }

    static Collection<String> offered() throws IOException, InterruptedException {
        AdminServer.Pages pages = new AdminServer.Pages(() -> "", () -> Readiness.READY, () -> "");
        Collection<String> lines = new TreeSet<>();
        try (AdminServer server = AdminServer.open(
                new AdminSettings(new InetSocketAddress("127.0.0.1", 0), "", Optional.empty(), SignInSettings.DEFAULT),
                pages,
                new CountingMeters())) {
            for (String path : paths()) {
                URI page = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
                HttpResponse<String> answer = HttpClient.newHttpClient()
                        .send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
                lines.add(path + " " + answer.statusCode() + " "
                        + answer.headers().firstValue("Content-Type").orElse(""));
            }
        }
        return lines;
    }

    private static Collection<String> paths() throws IOException {
        try (InputStream code =
                Objects.requireNonNull(HttpServer.class.getResourceAsStream("MonitoringRoutes.class"))) {
            return PATH.matcher(new String(code.readAllBytes(), ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .toList();
        }
    }
}
