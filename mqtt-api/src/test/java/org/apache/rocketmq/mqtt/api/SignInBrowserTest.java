// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.apache.rocketmq.mqtt.api.SignInCluster.PASSWORD;
import static org.apache.rocketmq.mqtt.api.SignInCluster.success;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.signin.ClaimMapping;
import org.apache.rocketmq.mqtt.api.signin.Grant;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** People sign in with Chromium, through a load balancer, also with npm's oidc-provider. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SignInBrowserTest {

    private static final Path PROVIDER = Path.of("target/provider");

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private SignInSettings.Provider provider;
    private SignInCluster cluster;
    private Browser browser;
    private String url;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        LoadBalancer balancer = new LoadBalancer();
        started.push(balancer);
        url = balancer.url() + "/console/";
        assertThat(PROVIDER.resolve("node_modules/oidc-provider"))
                .as("see CONTRIBUTING.md")
                .exists();
        provider = startProvider(balancer);
        cluster = new SignInCluster(folder, Optional.of(provider));
        started.push(cluster);
        cluster.add("first", "admin");
        balancer.start(List.of(cluster.one, cluster.two));
        browser = new Browser(folder.resolve("profile"), "en");
        started.push(browser);
    }

    private SignInSettings.Provider startProvider(LoadBalancer balancer) throws IOException {
        Path log = PROVIDER.resolve("errors.log");
        Process node = new ProcessBuilder(
                        "node", "src/test/resources/provider.mjs", PROVIDER.toString(), balancer.url())
                .redirectError(log.toFile())
                .start();
        started.push(node::destroy);
        String issuer = node.inputReader()
                .lines()
                .filter(line -> line.startsWith("http"))
                .findFirst()
                .orElseThrow(() -> new IOException("the provider did not start: see " + log));
        return new SignInSettings.Provider(
                URI.create(issuer),
                "mqtt",
                "the secret: 100%",
                URI.create(url),
                "profile",
                new ClaimMapping(
                        "preferred_username", "groups", Map.of("admin", new Grant(Role.ADMIN, Tenant.DEFAULT))));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    /** A script that waits fails when the browser leaves its page. */
    private void awaitPage(String text) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(30))
                .ignoreException(IOException.class)
                .untilAsserted(() -> assertThat(
                                browser.run("return document.body.innerText").getAsString())
                        .contains(text));
    }

    private void signIn(String name, String password) throws Exception {
        browser.type("[name=name]", name);
        browser.type("[name=password]", password + "\uE007");
    }

    @Test
    void withAPasswordUntilTheAccountIsRemoved() throws Exception {
        browser.open(url + "#/operators");
        signIn("first", "wrong");
        browser.await("[role=status]", "The name or the password is wrong");
        assertThat(browser.run(Files.readString(Path.of("src/test/resources/readable.js")))
                        .getAsJsonArray())
                .isEmpty();
        signIn("first", PASSWORD);
        browser.await("td", "first");
        browser.type("[name=name]", "second");
        browser.type("[name=password]", PASSWORD + "\uE007");
        browser.await(".notice", "second can sign in");
        browser.click("header button", "Sign out");
        awaitPage("Use a token");

        signIn("second", PASSWORD);
        browser.click("header button", "Change password");
        browser.type("[name=password]", PASSWORD);
        browser.type("[name=newPassword]", "a new password");
        browser.type("[name=again]", "a new password\uE007");
        browser.await(".notice", "Your password is changed");
        success(cluster.signIn("second", "a new password"), "SignIn");

        cluster.one.send("DELETE", "/operators/second", "");
        browser.open(url + "?removed");
        awaitPage("Your sign-in has ended");
    }

    private void signInAtProvider(String name) throws Exception {
        browser.click("button", "single sign-on");
        awaitPage("Sign-in");
        browser.type("[name=login]", name);
        browser.type("[name=password]", "any\uE007");
        awaitPage("Authorize");
        browser.click("button", "Continue");
    }

    @Test
    void throughTheProviderUntilItEndsTheSignIn() throws Exception {
        browser.open(url + "#/audit?kind=access");
        signInAtProvider("guest-1");
        awaitPage("guest-1 has no role");

        signInAtProvider("admin-1");
        awaitPage("admin-1 (Administrator, single sign-on)");
        assertThat(browser.run("return location.href").getAsString()).isEqualTo(url + "#/audit?kind=access");

        browser.open(provider.issuer() + "/session/end");
        browser.click("button", "Yes");
        awaitPage("Sign-out Success");
        browser.open(url);
        awaitPage("Your sign-in has ended");
    }
}
