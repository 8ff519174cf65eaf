// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.apache.rocketmq.mqtt.api.SignInCluster.PASSWORD;
import static org.apache.rocketmq.mqtt.api.SignInCluster.assertProblem;
import static org.apache.rocketmq.mqtt.api.SignInCluster.json;
import static org.apache.rocketmq.mqtt.api.SignInCluster.success;
import static org.apache.rocketmq.mqtt.api.SignInCluster.tokenIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.signin.ClaimMapping;
import org.apache.rocketmq.mqtt.api.signin.Grant;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A scripted provider gives the answers that a real one, as in {@link SignInBrowserTest}, does not. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProviderSignInTest {

    private final Map<String, String> answers = new ConcurrentHashMap<>();
    private HttpServer provider;
    private String issuer;
    private ECKey key;
    private SignInCluster cluster;

    private record Attempt(String secret, String state, JWTClaimsSet.Builder claims) {}

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        key = new ECKeyGenerator(Curve.P_256).generate();
        provider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        provider.createContext("/", this::answer);
        provider.start();
        issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
        answers.put("/keys", new JWKSet(key).toString());
        answers.put("/me", json("sub", "another", "preferred_username", "another"));
        answers.put("/.well-known/openid-configuration", """
                {"issuer": "@", "authorization_endpoint": "@/auth", "token_endpoint": "@/token", "jwks_uri": "@/keys",
                 "userinfo_endpoint": "@/me", "subject_types_supported": ["public"]}""".replace("@", issuer));
        cluster = new SignInCluster(
                folder,
                Optional.of(new SignInSettings.Provider(
                        URI.create(issuer),
                        "mqtt",
                        "",
                        URI.create(issuer + "/console/"),
                        "",
                        new ClaimMapping(
                                "preferred_username",
                                "groups",
                                Map.of(
                                        "admins",
                                        new Grant(Role.ADMIN, Tenant.DEFAULT),
                                        "staff",
                                        new Grant(Role.VIEWER, Tenant.DEFAULT),
                                        "team",
                                        new Grant(Role.ADMIN, new Tenant("acme")),
                                        "senders",
                                        new Grant(Role.OPERATOR, Tenant.DEFAULT))))));
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body =
                    answers.getOrDefault(exchange.getRequestURI().getPath(), "").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(body.length == 0 ? 502 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
        provider.stop(0);
    }

    private JWTClaimsSet.Builder about(String subject) {
        long now = Instant.now().getEpochSecond();
        return new JWTClaimsSet.Builder()
                .issuer(issuer)
                .audience("mqtt")
                .subject(subject)
                .claim("iat", now)
                .claim("exp", now + 600);
    }

    private Attempt begin(String name) throws Exception {
        JsonObject begun = success(cluster.two.send("GET", "/sign-in/provider", "", ""), "SignInAttempt");
        Map<String, List<String>> query =
                new QueryStringDecoder(begun.get("url").getAsString()).parameters();
        assertThat(query).containsEntry("code_challenge_method", List.of("S256"));
        return new Attempt(
                begun.get("attempt").getAsString(),
                query.getOrDefault("state", List.of()).get(0),
                about("id-" + name)
                        .claim("nonce", query.getOrDefault("nonce", List.of()).get(0))
                        .claim("preferred_username", name)
                        .claim("groups", List.of("staff", "admins")));
    }

    private static String signed(JWTClaimsSet.Builder claims, ECKey by) throws Exception {
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
        token.sign(new ECDSASigner(by));
        return token.serialize();
    }

    private HttpResponse<String> comeBack(Attempt attempt, String query) throws Exception {
        return cluster.one.send("POST", "/sign-in", json("attempt", attempt.secret, "answer", query), "");
    }

    private HttpResponse<String> finish(Attempt attempt, String idToken) throws Exception {
        answers.put("/token", json("access_token", "a", "token_type", "Bearer", "id_token", idToken));
        return comeBack(attempt, "code=c&state=" + attempt.state);
    }

    private HttpResponse<String> signIn(String name, String claim, @Nullable Object value) throws Exception {
        Attempt attempt = begin(name);
        return finish(attempt, signed(attempt.claims.claim(claim, value), key));
    }

    @Test
    void theLatestClaimsDecideTheRoleOfAllSignIns() throws Exception {
        String token = tokenIn(signIn("moved", "sid", null));
        assertThat(cluster.self(token).body()).isEqualTo(json("name", "moved", "role", "admin", "via", "provider"));

        signIn("moved", "groups", "staff");
        assertThat(cluster.self(token).body()).contains("viewer");

        assertProblem(signIn("moved", "groups", List.of("admin")), 403, "oidcRoles");
        assertProblem(cluster.self(token), 401, "ended");
    }

    @Test
    void refusesTokensThatAreNotForThisSignIn() throws Exception {
        assertProblem(signIn("x", "iss", issuer + "/other"), 401, "issuer");
        assertProblem(signIn("x", "aud", "other"), 401, "audience");
        assertProblem(signIn("x", "nonce", "other"), 401, "nonce");
        assertProblem(signIn("x", "exp", 1_000), 401, "Expired");
        assertProblem(signIn("x", "preferred_username", null), 401, "about another person");
        Attempt attempt = begin("x");
        assertProblem(finish(attempt, new PlainJWT(attempt.claims.build()).serialize()), 401, "ID token");
        assertProblem(
                finish(attempt, signed(attempt.claims, new ECKeyGenerator(Curve.P_256).generate())), 401, "signature");
        assertProblem(comeBack(attempt, "code=c&state=" + begin("x").state), 401, "another attempt");
        assertProblem(comeBack(attempt, "error=access_denied&state=" + attempt.state), 401, "access_denied");
    }

    @Test
    void aNameBelongsToOneAccount() throws Exception {
        cluster.add("with-password", "viewer");
        success(signIn("first", "sid", null), "SignIn");

        assertProblem(signIn("with-password", "sid", null), 409, "another account");
        assertProblem(signIn("first", "sub", "second"), 409, "another account");
        assertProblem(cluster.one.send("PUT", "/operators/first", json("password", PASSWORD)), 409, "provider");
    }

    @Test
    void recoversFromAnOutageOfTheProvider() throws Exception {
        Attempt attempt = begin("patient");
        answers.remove("/token");

        assertProblem(comeBack(attempt, "code=c&state=" + attempt.state), 503, "status 502");
        success(signIn("patient", "sid", null), "SignIn");
    }

    @Test
    void theProviderEndsOneSignInOrAll() throws Exception {
        String desk = tokenIn(signIn("leaver", "sid", "desk"));
        String phone = tokenIn(signIn("leaver", "sid", "phone"));
        String other = tokenIn(signIn("stayer", "sid", null));
        JWTClaimsSet.Builder claims = about("id-leaver").jwtID("1");
        assertProblem(logout(claims), 400, "events");

        logout(claims.claim("events", Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of()))
                .subject(null)
                .claim("sid", "desk"));
        assertProblem(cluster.self(desk), 401, "ended");
        success(cluster.self(phone), "Token");

        logout(claims.subject("id-leaver").claim("sid", null));
        assertProblem(cluster.self(phone), 401, "ended");
        success(cluster.self(other), "Token");
    }

    private HttpResponse<String> logout(JWTClaimsSet.Builder claims) throws Exception {
        return cluster.one.send("POST", "/sign-in/provider/logout", "logout_token=" + signed(claims, key), "");
    }

    @Test
    void aPersonWhoMovesIntoATenantLosesTheFormerAccount() throws Exception {
        success(cluster.one.send("PUT", "/tenants/acme", ""), "Tenant");
        String former = tokenIn(signIn("mover", "sid", null));

        String token = tokenIn(signIn("mover", "groups", "team"));

        assertThat(cluster.one.send("GET", "/self", "", token).body())
                .contains("\"name\":\"mover\"", "\"tenant\":\"acme\"");
        assertProblem(cluster.one.send("GET", "/overview", "", token), 403, "whole cluster");
        assertProblem(cluster.self(former), 401, "ended");
    }

    @Test
    void aChosenNameGainsNoRules() throws Exception {
        Attempt attempt = begin("root");
        String token = tokenIn(finish(attempt, signed(attempt.claims.claim("groups", "senders"), key)));

        assertProblem(
                cluster.one.send("POST", "/publish", json("topic", "root/a", "payload", "x"), token),
                403,
                "user=oidc:root");
        assertThat(cluster.self(tokenIn(signIn("root", "preferred_username", "boss")))
                        .body())
                .contains("root");
    }
}
