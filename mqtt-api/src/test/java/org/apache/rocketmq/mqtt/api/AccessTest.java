// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.junit.jupiter.api.Test;

final class AccessTest extends TwoGateways {

    private String create(String name, String body) throws Exception {
        JsonObject created = JsonParser.parseString(
                        one.send("PUT", "/tokens/" + name, body).body())
                .getAsJsonObject();
        Schema.check("NewToken", created);
        return created.get("token").getAsString();
    }

    @Test
    void refusesRequestsWithoutAValidToken() throws Exception {
        assertThat(one.send("GET", "/clients", "", "").statusCode()).isEqualTo(401);
        assertThat(one.send("GET", "/clients", "", "wrong").body()).contains("\"code\":\"unauthorized\"");
    }

    @Test
    void tokensWorkOnAllGatewaysAndOnlyTheirHashesAreStored() throws Exception {
        String secret = create("grafana", "{\"role\":\"viewer\"}");

        assertThat(two.send("GET", "/clients", "", secret).statusCode()).isEqualTo(200);
        assertThat(two.tokens
                        .feed()
                        .store()
                        .find("token", List.of("grafana"))
                        .toCompletableFuture()
                        .join()
                        .toString())
                .contains("grafana viewer")
                .doesNotContain(secret);

        one.send("DELETE", "/tokens/grafana", "");
        assertThat(two.send("GET", "/clients", "", secret).statusCode()).isEqualTo(401);
        assertThat(one.send("DELETE", "/tokens/grafana", "").statusCode()).isEqualTo(404);
    }

    @Test
    void aTokenInTheFileOfAnotherGatewayIsListedAndRevoked() throws Exception {
        two.addToken(new Token("old", Role.ADMIN, Token.hashOf("secret"), null));
        assertThat(one.get("/tokens", "TokenPage").toString()).contains("old", "file");
        assertThat(one.send("GET", "/overview", "").body())
                .contains("apiTokensFile: differs between the gateways [one] and [two]");

        assertThat(one.send("DELETE", "/tokens/old", "").statusCode()).isEqualTo(200);
        assertThat(two.send("GET", "/self", "", "secret").statusCode()).isEqualTo(401);
        assertThat(one.send("GET", "/overview", "").body()).doesNotContain("apiTokensFile");

        assertThat(one.send("DELETE", "/tokens/old?useFile=true", "").statusCode())
                .isEqualTo(200);
        assertThat(two.send("GET", "/self", "", "secret").statusCode()).isEqualTo(200);
    }

    @Test
    void refusesTheNameOfATokenOfTheGateway() throws Exception {
        HttpResponse<String> refused = one.send("PUT", "/tokens/adminToken", "{\"role\":\"viewer\"}");

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("name: adminToken (expected: another one");
    }

    @Test
    void tokensThatHaveSuchANameStayValid() throws Exception {
        one.addToken(new Token("adminToken", Role.VIEWER, Token.hashOf("secret"), null));

        assertThat(one.send("GET", "/self", "", "secret").statusCode()).isEqualTo(200);
        assertThat(one.send("DELETE", "/tokens/adminToken", "").statusCode()).isEqualTo(200);
    }

    @Test
    void rolesLimitWhatATokenMayDo() throws Exception {
        String viewer = create("v", "{\"role\":\"viewer\"}");
        String operator = create("o", "{\"role\":\"operator\"}");

        assertThat(one.send("DELETE", "/clients/x", "", viewer).body()).contains("role: viewer (expected: operator)");
        assertThat(one.send("DELETE", "/clients/x", "", operator).statusCode()).isEqualTo(404);
        assertThat(one.send("GET", "/tokens", "", operator).statusCode()).isEqualTo(403);
        assertThat(one.send("GET", "/self", "", operator).body()).contains("\"name\":\"o\"", "operator");
    }

    @Test
    void expiredTokensAreRefused() throws Exception {
        one.addToken(new Token("old", Role.ADMIN, Token.hashOf("secret"), Instant.EPOCH));

        assertThat(one.send("GET", "/self", "", "secret").statusCode()).isEqualTo(401);
        assertThat(one.send("PUT", "/tokens/x", "{\"role\":\"admin\",\"expiresAt\":\"2020-01-01T01:00:00+01:00\"}")
                        .body())
                .contains("expiresAt: 2020-01-01T00:00:00Z (expected: a time in the future)");
        assertThat(one.send("PUT", "/tokens/x", "{\"role\":\"admin\",\"expiresAt\":\"soon\"}")
                        .statusCode())
                .isEqualTo(400);
        assertThat(one.send("PUT", "/tokens/x", "{\"role\":\"boss\"}").body())
                .contains("role: boss (expected: viewer, publisher,");
        assertThat(one.send("PUT", "/tokens/a%20b", "{\"role\":\"admin\"}").body())
                .contains("name: a b (expected:");
    }

    @Test
    void aFileWithAnErrorIsNotUsed() throws Exception {
        String secret = "of-the-file";
        one.addToken(new Token("kept", Role.VIEWER, Token.hashOf(secret), null));

        Files.writeString(folder.resolve("one.tokens"), "# comment\nkept viewer nohash\n");
        one.tokens.reload();

        assertThat(one.send("GET", "/self", "", secret).statusCode()).isEqualTo(200);
    }

    @Test
    void auditLogHasChangesAndRefusalsOfAllGateways() throws Exception {
        one.send("DELETE", "/clients/x?reason=noisy%0Adevice", "");
        two.send("GET", "/clients", "", "wrong");

        JsonObject page =
                JsonParser.parseString(one.send("GET", "/audit", "").body()).getAsJsonObject();
        Schema.check("AuditPage", page);
        assertThat(page.getAsJsonArray("items")).hasSize(2);
        assertThat(page.toString())
                .contains("DELETE /api/v1/clients/x", "noisy device", "adminToken")
                .contains("\"result\":401");
    }

    @Test
    void auditLogShowsWhatAChangeContainedButNoMessages() throws Exception {
        one.send("PUT", "/traces/t", "{\"client\":\"pump-7\"}");
        one.send("POST", "/publish?topic=a", "secret");

        assertThat(one.send("GET", "/audit", "").body())
                .contains("PUT /api/v1/traces/t {\\\"client\\\":\\\"pump-7\\\"}", "POST /api/v1/publish?topic=a")
                .doesNotContain("secret");
    }
}
