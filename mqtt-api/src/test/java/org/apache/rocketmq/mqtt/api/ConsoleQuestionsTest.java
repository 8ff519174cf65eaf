// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.report.AccessSource.Listener;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Everyday questions in Chromium, as an admin of the cluster and of a tenant. The clients are connected to another
 * gateway than the browser. Everything that belongs to a tenant contains {@code of-TENANT}.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleQuestionsTest {

    private static final Tenant ACME = new Tenant("acme");
    private static final Tenant OTHER = new Tenant("other");
    private static final String HOSTILE = "<img src=x>";

    private final FakeDirectory directory = new FakeDirectory();
    private TestGateway one;
    private TestGateway two;
    private Browser browser;
    private String tokenOfAcme;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        InMemoryCluster cluster = new InMemoryCluster();
        one = new TestGateway(cluster.join("one"), directory, folder);
        two = new TestGateway(cluster.join("two"), directory, folder);
        for (Tenant tenant : List.of(ACME, OTHER)) {
            one.send("PUT", "/tenants/" + tenant, "");
        }
        for (Tenant tenant : List.of(Tenant.DEFAULT, ACME, OTHER)) {
            fill(tenant, "of-" + tenant);
        }
        two.topics.update();
        one.access.listeners = List.of(
                new Listener("mqtt", "tcp://0.0.0.0:1883", "none", false, null),
                new Listener("ws", "ws://127.0.0.1:8083/mqtt", "none", false, null),
                new Listener("of-acme", "tls://192.0.2.9:8883", "required", false, "acme"),
                new Listener("of-other", "tcp://192.0.2.9:1884", "none", false, "other"));
        two.access.listeners = one.access.listeners;
        tokenOfAcme = JsonParser.parseString(one.send("PUT", "/tokens/boss?tenant=acme", "{\"role\":\"admin\"}")
                        .body())
                .getAsJsonObject()
                .get("token")
                .getAsString();
        browser = new Browser(folder.resolve("profile"), "en");
        browser.resize(1280, 900);
    }

    private void fill(Tenant tenant, String mark) throws Exception {
        String car = tenant.qualify("car-" + mark);
        two.clients.connect(car, tenant.qualify(""));
        two.system.subscribe(car, tenant.qualify("fleet/+/" + mark), tenant.qualify("office/" + HOSTILE));
        directory.store(
                tenant.qualify("boat-" + mark),
                new SessionState(
                        Map.of(tenant.qualify(new TopicFilter("fleet/#")), Qos.AT_LEAST_ONCE),
                        Map.of(),
                        List.of(),
                        Map.of()));
        TopicName topic = tenant.qualify(new TopicName("fleet/1/" + mark));
        two.topics.add(topic, null);
        one.search.add(
                "in-" + mark + ".1", new Message(topic, Payload.ofUtf8("21\0"), Qos.AT_LEAST_ONCE, false, null), 1_000);
        for (String level : List.of("limits", "modes")) {
            one.send("POST", "/publish?retain=true&topic=" + level + "/" + mark + within(tenant), HOSTILE + mark);
        }
    }

    private static String within(Tenant tenant) {
        return tenant.isDefault() ? "" : "&tenant=" + tenant;
    }

    @AfterAll
    void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        one.close();
        two.close();
    }

    static Stream<Tenant> tenants() {
        return Stream.of(Tenant.DEFAULT, ACME);
    }

    private void signIn(Tenant tenant) throws Exception {
        String url = "http://127.0.0.1:" + one.address().getPort() + "/console/";
        browser.open(url + "icon.svg");
        browser.run("localStorage.clear()");
        browser.open(url);
        browser.type("[name=token]", tenant.isDefault() ? TestGateway.ADMIN : tokenOfAcme);
        browser.click("button", "Sign in");
        browser.await("main[aria-busy=false]", "");
    }

    private String text(String selector) throws Exception {
        return browser.run(
                        "return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent).join(' ')",
                        selector)
                .getAsString();
    }

    private void assertNothingOfOthers(Tenant tenant) throws Exception {
        if (!tenant.isDefault()) {
            assertThat(text("main")).doesNotContain("of-other", "of-default", Tenant.MARK);
        }
    }

    @ParameterizedTest
    @MethodSource("tenants")
    void whoSubscribesToThis(Tenant tenant) throws Exception {
        signIn(tenant);
        browser.click(".rail a", "Subscriptions");
        browser.await("td a", "office/" + HOSTILE);
        assertNothingOfOthers(tenant);

        browser.type("[name=filter]", "fleet/7/of-" + tenant);
        browser.click("button", "Search");
        browser.await("main[aria-busy=false]:not(:has(a[href*=office]))", "boat-of-" + tenant);

        assertThat(text("td a"))
                .isEqualTo("car-of-" + tenant + " fleet/+/of-" + tenant + " boat-of-" + tenant + " fleet/#");
        browser.type("[name=filter]", "fleet#");
        browser.click("button", "Search");
        browser.await("[role=status]", "# at index 5");
    }

    @ParameterizedTest
    @MethodSource("tenants")
    void whichMessagesAreRetained(Tenant tenant) throws Exception {
        signIn(tenant);
        browser.click(".rail a", "Retained messages");
        browser.await("td a", "modes/of-" + tenant);
        assertNothingOfOthers(tenant);

        browser.show("#/retained?filter=limits");
        assertThat(text("td a:not(.button)")).isEqualTo("limits/of-" + tenant);
        browser.click("td a", "Show");
        browser.await("main pre", HOSTILE + "of-" + tenant);
    }

    @ParameterizedTest
    @MethodSource("tenants")
    void whatFlowsThroughAFilterAndWhereItIsStored(Tenant tenant) throws Exception {
        signIn(tenant);
        browser.show("#/topics?topic=fleet%2F%23");
        browser.await("td a", "fleet/1/of-" + tenant);
        browser.await("td code", "in-of-" + tenant);

        browser.click("button", "Watch the messages");
        browser.await("p", "Receives fleet/#");
        one.send("POST", "/publish?topic=fleet/2" + within(OTHER), "of-other");
        one.send("POST", "/publish?topic=fleet/2" + within(tenant), HOSTILE);
        browser.await("td code", HOSTILE);
        assertNothingOfOthers(tenant);
        browser.click("button", "Stop");
        browser.await("p", "has ended");

        browser.show("#/topics?topic=fleet%2F1%2Fof-" + tenant);
        browser.await("p code", "in-of-" + tenant);
        browser.await("td code", "21\\x00");
    }

    @ParameterizedTest
    @MethodSource("tenants")
    void whatADeviceHasSentAndReceived(Tenant tenant) throws Exception {
        signIn(tenant);
        browser.show("#/clients?prefix=car");
        browser.await("td", "MQTT 5.0");
        browser.await("td", "anonymous");

        browser.click("td a", "car-of-" + tenant);

        browser.await(".traffic", "Since it connected");
        assertThat(text(".traffic dd")).isEqualTo("1,234 54.7 kB 7 89 bytes");
    }

    @ParameterizedTest
    @MethodSource("tenants")
    void howToConnect(Tenant tenant) throws Exception {
        signIn(tenant);
        browser.click(".rail a", "Connect");
        browser.type("[name=host]", "mqtt.example.org");
        browser.type("[name=user]", "anna");
        browser.type("[name=topic]", "it's $(here)/" + HOSTILE);

        browser.await(
                "pre",
                "mosquitto_pub -h mqtt.example.org -p 1883 -i device-1 -u " + (tenant.isDefault() ? "" : "acme:")
                        + "anna -P PASSWORD -t 'it'\\''s $(here)/" + HOSTILE + "' -m hello");
        browser.await("pre", "-p 8883 --cafile ca.pem --cert device.pem --key device.key -i device-1 -u anna");
        browser.await("pre", "mqtt.connect(\"ws://127.0.0.1:8083/mqtt\"");
        assertNothingOfOthers(tenant);
        browser.click("button", "Copy");
        browser.await(".notice", "Copied");
    }

    @Test
    void publishesWithThePropertiesOfMqtt5() throws Exception {
        signIn(Tenant.DEFAULT);
        browser.show("#/publish?topic=props");
        browser.type("[name=payload]", "21");
        browser.click("summary", "Properties of MQTT 5.0");
        browser.type("[name=contentType]", "text/plain");
        browser.type("[name=expirySeconds]", "600");
        browser.type("[name=responseTopic]", "answers");
        browser.type("[name=correlationData]", "c7");
        browser.type("[name=userProperties]", "unit=a=b\nflag");
        browser.click("label", "Retain");
        browser.click("button", "Publish");
        browser.await(".notice", "Stored");

        assertThat(one.send("DELETE", "/retained/message?topic=props", "").body())
                .contains("expiresAt", "text/plain", "\"responseTopic\":\"answers\"", "\"correlationData\":\"c7\"")
                .contains("{\"name\":\"unit\",\"value\":\"a=b\"},{\"name\":\"flag\",\"value\":\"\"}");
    }

    @Test
    void adviceIsCompleteAndLeadsToTheManual() throws Exception {
        signIn(Tenant.DEFAULT);
        one.access.hasUsers = false;
        try {
            browser.show("#/users");
            assertThat(text(".empty code")).contains("auth=file", "usersFile=none", "conf/service.conf");
        } finally {
            one.access.hasUsers = true;
        }

        browser.click(".empty a", "docs/guides/access-in-a-cluster.md");
        browser.await(".manual h2", "Users, rules and tokens in a cluster");
        browser.click(".manual a", "API tokens");
        browser.await(".manual h2", "REST API");
    }

    @Test
    void showsEachPageOfTheManualWithoutMarkup() throws Exception {
        signIn(Tenant.DEFAULT);
        Path docs = Path.of("../docs");
        List<String> pages;
        try (Stream<Path> files = Files.walk(docs)) {
            pages = files.map(file -> docs.relativize(file).toString())
                    .filter(name -> name.endsWith(".md"))
                    .map(name -> name.substring(0, name.length() - ".md".length()))
                    .toList();
        }
        assertThat(pages).isNotEmpty();
        for (String page : pages) {
            browser.show("#/manual?page=" + page);
            browser.await(".manual h2", "");

            assertThat(browser.run("""
                            const copy = document.querySelector('.manual').cloneNode(true);
                            copy.querySelectorAll('pre, code').forEach((one) => one.remove());
                            return copy.textContent.match(/.{0,40}(`|\\*\\*|\\]\\(|\\|---).{0,40}/)?.[0] ?? '';
                            """).getAsString()).as(page).isEmpty();
        }
    }

    @Test
    void theWholeMenuFitsALaptop() throws Exception {
        signIn(Tenant.DEFAULT);

        assertThat(browser.run("return innerHeight - document.querySelector('.rail nav a:last-child')"
                                + ".getBoundingClientRect().bottom")
                        .getAsDouble())
                .isNotNegative();
    }
}
