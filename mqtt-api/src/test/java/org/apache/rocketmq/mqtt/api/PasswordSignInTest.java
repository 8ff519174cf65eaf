// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.apache.rocketmq.mqtt.api.SignInCluster.PASSWORD;
import static org.apache.rocketmq.mqtt.api.SignInCluster.assertProblem;
import static org.apache.rocketmq.mqtt.api.SignInCluster.json;
import static org.apache.rocketmq.mqtt.api.SignInCluster.success;
import static org.apache.rocketmq.mqtt.api.SignInCluster.tokenIn;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.apache.rocketmq.mqtt.api.access.Operator;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test has its own person. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PasswordSignInTest {

    private static final String OTHER = "another pass phrase";

    private SignInCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new SignInCluster(folder, Optional.empty());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void heal() {
        cluster.losesNotifications = false;
        cluster.feedNanos.set(0);
        cluster.hashing.whileChecking = () -> {};
    }

    private String signedIn(String name, String role) throws Exception {
        cluster.add(name, role);
        return tokenIn(cluster.signIn(name, PASSWORD));
    }

    @Test
    void worksAtAGatewayThatHasNotHeardOfItYet() throws Exception {
        cluster.losesNotifications = true;
        String token = signedIn("early", "viewer");

        assertThat(success(cluster.self(token), "Token"))
                .hasToString(json("name", "early", "role", "viewer", "via", "password"));
        assertProblem(cluster.self(token + "x"), 401, "sign in again");
        assertProblem(cluster.self(token.replaceFirst("\\.\\d+\\.", ".999999.x")), 401, "sign in again");
    }

    @Test
    void aGatewayWithoutTheMetadataAcceptsNoSignIn() throws Exception {
        String token = signedIn("cut", "viewer");
        cluster.feedNanos.set(AccessFeed.CONFIRMED_FOR.toNanos());

        assertThat(cluster.self(token).statusCode()).isNotEqualTo(200);
    }

    @Test
    void aNewRoleAppliesToOpenSignIns() throws Exception {
        String token = signedIn("demoted", "admin");
        success(cluster.two.send("GET", "/operators", "", token), "OperatorPage");

        cluster.one.send("PUT", "/operators/demoted", json("role", "operator"));

        assertProblem(
                cluster.two.send("PUT", "/operators/demoted", json("role", "admin"), token), 403, "role: operator");
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /operators/ended", "DELETE, /operators/ended/sign-ins", "PUT, /operators/ended"})
    void anAdminEndsSignInsForGood(String method, String path) throws Exception {
        String token = signedIn("ended", "viewer");

        cluster.one.send(method, path, method.equals("PUT") ? json("password", OTHER) : "");

        assertProblem(cluster.self(token), 401, "ended");
        cluster.add("ended", "viewer");
        assertProblem(cluster.self(token), 401, "ended");
    }

    @Test
    void aSignInDoesNotBringBackAnAccountThatIsRemovedMeanwhile() throws Exception {
        cluster.add("late", "admin");
        FutureTask<HttpResponse<String>> removal =
                new FutureTask<>(() -> cluster.two.send("DELETE", "/operators/late", ""));
        cluster.hashing.whileChecking = removal;

        assertProblem(cluster.signIn("late", PASSWORD), 401, "wrong");
        success(removal.get(), "RemovedOperator");
        assertProblem(cluster.one.send("DELETE", "/operators/late", ""), 404, "late");
    }

    @Test
    void anyRoleSignsOutOfOneSignIn() throws Exception {
        String first = signedIn("sender", "publisher");
        String second = tokenIn(cluster.signIn("sender", PASSWORD));

        success(cluster.one.send("DELETE", "/session", "", first), "Token");

        assertProblem(cluster.self(first), 401, "ended");
        assertProblem(cluster.self(second), 403, "role: publisher");
    }

    @Test
    void endsWithTimeAndWithTooManyOthers() throws Exception {
        String oldest = signedIn("busy", "viewer");
        String next = tokenIn(cluster.signIn("busy", PASSWORD));
        for (int i = 1; i < Operator.MAX_SIGN_INS; i++) {
            cluster.signIn("busy", PASSWORD);
        }
        assertProblem(cluster.self(oldest), 401, "ended");
        success(cluster.self(next), "Token");

        cluster.millis.addAndGet(Duration.ofHours(1).toMillis());

        assertProblem(cluster.self(next), 401, "ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"guessed", "unknown"})
    void limitsWrongPasswordsOfAnyName(String name) throws Exception {
        String token = signedIn("guessed", "viewer");
        for (int i = 0; i < 5; i++) {
            assertProblem(cluster.signIn(name, OTHER), 401, "name or password: wrong");
        }

        assertProblem(cluster.signIn(name, PASSWORD), 429, "try again in 60 s");
        success(cluster.self(token), "Token");
        cluster.millis.addAndGet(60_000);
        success(cluster.signIn("guessed", PASSWORD), "SignIn");
    }

    @Test
    void theAuditLogNamesThePersonAndNoPassword() throws Exception {
        String token = signedIn("audited", "admin");
        cluster.signIn("audited", OTHER);
        cluster.signIn(PASSWORD, "audited");
        cluster.two.send("PUT", "/operators/added", json("role", "viewer", "password", OTHER), token);
        cluster.two.send("PUT", "/operators/added", "{\"password\": \"" + OTHER, token);

        assertThat(cluster.one
                        .get("/audit?who=audited&kind=change", "AuditPage")
                        .toString())
                .contains("PUT /api/v1/operators/added", "viewer", "\"via\":\"password\"");
        assertThat(cluster.one
                        .get("/audit?who=audited&kind=access", "AuditPage")
                        .toString())
                .contains("\"result\":200", "wrong password");
        assertThat(cluster.one.get("/audit?limit=1000", "AuditPage").toString()).doesNotContain(PASSWORD, OTHER, token);
    }

    @Test
    void namesMistakes() throws Exception {
        TestGateway one = cluster.one;
        assertProblem(one.send("PUT", "/operators/new", json("role", "admin", "password", "short")), 400, "12 to 256");
        assertProblem(one.send("PUT", "/operators/new", json("password", PASSWORD)), 400, "role: missing");
        assertProblem(one.send("PUT", "/operators/new", json("role", "boss")), 400, "role: boss");
        assertProblem(one.send("PUT", "/operators/a%20b", json("role", "admin")), 400, "without blanks");
        assertProblem(one.send("PUT", "/password", "{}"), 409, "no password");
        assertProblem(one.send("POST", "/sign-in", json("name", "new"), ""), 400, "password: missing");
        assertProblem(one.send("GET", "/sign-in/provider", "", ""), 409, "oidcIssuer");
        assertProblem(one.send("GET", "/operators", "", ""), 401, "Bearer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 20000", "Transfer-Encoding: chunked"})
    void readsNoLargeBodyWithoutAToken(String header) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", cluster.one.address().getPort())) {
            socket.getOutputStream()
                    .write(("POST /api/v1/sign-in HTTP/1.1\r\n" + header + "\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));

            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void mqttctlKeepsASignInAndNeverFallsBackToTheLocalToken(@TempDir Path home) throws Exception {
        Files.writeString(home.resolve("local"), TestGateway.ADMIN);
        assertThat(ctl(home, PASSWORD, "operators add shell - --role operator")).startsWith("0");
        assertThat(ctl(home, OTHER, "login shell")).startsWith("1").contains("wrong");
        assertThat(ctl(home, PASSWORD, "login shell")).startsWith("0").doesNotContain("person.");
        String elsewhere = tokenIn(cluster.signIn("shell", PASSWORD));

        assertThat(ctl(home, OTHER + "\n" + OTHER, "password")).startsWith("1").contains("your present one");
        assertThat(ctl(home, PASSWORD + "\n" + OTHER, "password")).startsWith("0");
        assertThat(ctl(home, "", "whoami")).contains("shell", "operator");
        assertProblem(cluster.self(elsewhere), 401, "ended");
        success(cluster.signIn("shell", OTHER), "SignIn");

        cluster.one.send("DELETE", "/operators/shell", "");
        assertThat(ctl(home, "", "whoami")).startsWith("1").contains("mqttctl login");
        assertThat(ctl(home, "", "logout")).startsWith("0");
        assertThat(ctl(home, "", "whoami")).contains("adminToken");
    }

    /** The exit code and the output. */
    private String ctl(Path home, String input, String line) throws IOException {
        Map<String, String> environment = Map.of(
                "HOME",
                home.toString(),
                "MQTT_LOCAL_TOKEN_FILE",
                home.resolve("local").toString(),
                "MQTT_ADMIN_URL",
                "http://127.0.0.1:" + cluster.one.address().getPort());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try (PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8)) {
            int code = Ctl.of(environment, out, out, question -> true).run(List.of(line.split(" ")));
            return code + " " + output.toString(StandardCharsets.UTF_8);
        } finally {
            System.setIn(before);
        }
    }
}
