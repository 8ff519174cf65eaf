// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.http.HttpResponse;
import java.util.List;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TenantsTest extends TwoGateways {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private int ctl(String token, String... line) {
        printed.reset();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        return new Ctl("http://127.0.0.1:" + one.address().getPort(), token, out, out, question -> true)
                .run(List.of(line));
    }

    private String admin(String... line) {
        int code = ctl(TestGateway.ADMIN, line);
        assertThat(code).as(printed.toString(UTF_8)).isZero();
        return printed.toString(UTF_8);
    }

    private int status(String method, String path, String body) throws Exception {
        return two.send(method, path, body).statusCode();
    }

    @Test
    void createsSuspendsAndDeletes() throws Exception {
        admin("tenants", "add", "acme", "--serverNames", "A.example, b.example");
        admin("tenants", "add", "acme");
        assertThat(two.get("/tenants/acme", "Tenant").get("serverNames")).hasToString("[\"a.example\",\"b.example\"]");

        assertThat(admin("tenants", "suspend", "acme")).contains("state: suspended");
        assertThat(admin("tenants", "add", "acme")).contains("state: suspended");
        assertThat(admin("tenants", "resume", "acme")).contains("state: active");
        assertThat(admin("tenants", "delete", "acme")).contains("state: deleting");

        assertThat(status("PUT", "/tenants/acme", "")).isEqualTo(409);
        assertThat(status("DELETE", "/tenants/acme/suspension", "")).isEqualTo(409);
        assertThat(status("PUT", "/users/anna?tenant=acme", "{\"password\":\"x\"}"))
                .isEqualTo(409);
        assertThat(two.get("/audit", "AuditPage").toString()).contains("DELETE /api/v1/tenants/acme");
    }

    @Test
    void showsUseLimitsAndAssignedUsers() throws Exception {
        admin("tenants", "add", "acme");
        admin("tenants", "limit", "acme", "message_rate", "500");
        admin("tenants", "assign", "acme", "bob");

        assertThat(admin("tenants", "show", "acme"))
                .contains("assignedUsers: bob")
                .containsPattern("message_rate +1 +500");
        assertThat(two.get("/tenants/acme", "Tenant").getAsJsonArray("quotas")).hasSize(1);
        assertThat(status("DELETE", "/tenants/other/users/bob", "")).isEqualTo(404);
        assertThat(status("PUT", "/tenants/other/quotas/sessions", "{\"limit\":1}"))
                .isEqualTo(404);

        admin("tenants", "unassign", "acme", "bob");
        admin("tenants", "limit", "acme", "message_rate", "unlimited");
        assertThat(admin("tenants", "show", "acme")).doesNotContain("bob", "message_rate");
    }

    @Test
    void listsPageByPage() throws Exception {
        List.of("c", "a", "b").forEach(name -> admin("tenants", "add", name));

        assertThat(two.get("/tenants?limit=2", "TenantPage").get("next").getAsString())
                .isEqualTo("b");
        assertThat(two.get("/tenants?after=b", "TenantPage").getAsJsonArray("items"))
                .hasSize(1);
    }

    @Test
    void refusesBadNames() throws Exception {
        admin("tenants", "add", "acme", "--serverNames", "a.example");

        assertThat(status("PUT", "/tenants/other", "{\"serverNames\":[\"A.example\"]}"))
                .isEqualTo(409);
        for (String name : List.of("\"a b\"", "\"*.example\"", "\"192.0.2.1\"", "\"\"", "null")) {
            assertThat(status("PUT", "/tenants/other", "{\"serverNames\":[" + name + "]}"))
                    .as(name)
                    .isEqualTo(400);
        }
        assertThat(status("PUT", "/tenants/default", "")).isEqualTo(400);
        assertThat(status("PUT", "/tenants/Big", "")).isEqualTo(400);
        assertThat(status("GET", "/tenants/other", "")).isEqualTo(404);
        assertThat(status("GET", "/users?tenant=other", "")).isEqualTo(404);
        assertThat(status("GET", "/users?tenant=", "")).isEqualTo(400);
    }

    @Test
    void namesTheCommandThatCreatesAMissingTenant() {
        assertThat(ctl(TestGateway.ADMIN, "--tenant", "cars", "users", "list")).isNotZero();
        assertThat(printed.toString(UTF_8)).contains("mqttctl tenants add cars");
    }

    @Test
    void refusesANewCommonUserThatWouldHideOneOfATenant() throws Exception {
        admin("users", "add", "cars:old", "secret");
        admin("tenants", "add", "cars");

        assertThat(ctl(TestGateway.ADMIN, "users", "add", "cars:bob", "secret")).isOne();
        assertThat(printed.toString(UTF_8)).contains("mqttctl --tenant cars users add bob -");
        assertThat(two.send("POST", "/users/import", "{\"users\":[{\"name\":\"cars:bob\",\"password\":\"x\"}]}")
                        .body())
                .contains("mqttctl --tenant cars users add bob -");

        admin("users", "add", "cars:old", "changed");
        admin("users", "add", "vans:eve", "secret");
        assertThat(ctl(TestGateway.ADMIN, "--tenant", "cars", "users", "add", "cars:anna", "secret"))
                .isOne();
        assertThat(admin("users", "list")).contains("cars:old", "vans:eve").doesNotContain("bob");
    }

    private String token(String role, String query) throws Exception {
        String body = one.send("PUT", "/tokens/" + role + query, "{\"role\":\"" + role + "\"}")
                .body();
        return JsonParser.parseString(body).getAsJsonObject().get("token").getAsString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            PUT /bans/user/acme:anna? ''
            DELETE /bans/user/acme:anna? ''
            PUT /quotas/acme:anna/sessions? {"limit":1}
            PUT /quotas/-/sessions?user=acme:anna& {"limit":1}
            DELETE /quotas/acme:anna/sessions? ''
            GET /quotas?user=acme:anna& ''
            GET /clients?user=acme:anna& ''
            GET /rules/decision?client=c&action=publish&topic=a&user=acme:anna& ''
            PUT /rules/stored? '{"text":"deny both user=acme:anna"}'
            """)
    void refusesALoginInPlaceOfAUser(String method, String path, String body) throws Exception {
        admin("tenants", "add", "acme");
        admin("tenants", "add", "globex");

        for (String uri : List.of(path.substring(0, path.length() - 1), path + "tenant=acme")) {
            HttpResponse<String> answer = one.send(method, uri, body);
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
            assertThat(answer.body()).contains("expected: anna within that tenant");
        }
        assertThat(one.send(method, path + "tenant=globex", body).statusCode())
                .as("an ordinary name in another tenant")
                .isEqualTo(200);
        assertThat(admin("--tenant", "acme", "bans", "list") + admin("--tenant", "acme", "quotas", "list"))
                .doesNotContain("anna");
    }

    @Test
    void aUserWithANameLikeALoginCanBeBannedAndFreed() throws Exception {
        assertThat(status("PUT", "/quotas/acme:eve/sessions", "{\"limit\":1}")).isEqualTo(200);
        admin("tenants", "add", "acme");
        one.clients.connect("car", "acme:eve");

        assertThat(two.send("PUT", "/bans/user/acme:eve", "").body()).contains("\"disconnected\":1");
        assertThat(status("DELETE", "/bans/user/acme:eve", "")).isEqualTo(200);
        assertThat(status("DELETE", "/quotas/acme:eve/sessions", "")).isEqualTo(200);
    }

    @Test
    void onlyAnAdminOfTheClusterChangesTheLimitOfATenantThroughQuotas() throws Exception {
        admin("tenants", "add", "acme");
        admin("tenants", "limit", "acme", "sessions", "2");
        String operator = token("operator", "");
        String ownAdmin = token("admin", "?tenant=acme");

        for (String method : List.of("PUT", "DELETE")) {
            String body = method.equals("PUT") ? "{\"limit\":-1}" : "";
            assertThat(List.of(
                            one.send(method, "/quotas/$tenant:acme/sessions", body, operator),
                            one.send(method, "/quotas/$tenant/sessions?tenant=acme", body, operator),
                            one.send(method, "/quotas/$tenant/sessions", body, ownAdmin)))
                    .extracting(HttpResponse::statusCode)
                    .containsOnly(403);
        }
        assertThat(one.send("GET", "/quotas?user=$tenant", "", ownAdmin).body())
                .contains("\"user\":\"$tenant\"", "\"limit\":2");

        assertThat(status("PUT", "/quotas/$tenant/sessions?tenant=acme", "{\"limit\":5}"))
                .isEqualTo(200);
        assertThat(admin("tenants", "show", "acme")).containsPattern("sessions +1 +5");
    }

    @Test
    void theNameOfADeletedTenantNeedsAnExplicitChoice() throws Exception {
        admin("tenants", "add", "acme");
        Tenants tenants = Tenants.of(directory.access.newFeed());
        Tenant acme = new Tenant("acme");
        assertThat(tenants.replace(acme, tenants.find(acme), null)).isCompletedWithValue(true);

        assertThat(ctl(TestGateway.ADMIN, "tenants", "add", "acme")).isOne();
        assertThat(printed.toString(UTF_8)).contains("a deleted tenant had this name", "--adoptTopics");
        assertThat(admin("tenants", "add", "acme", "--adoptTopics")).contains("state: active");
        admin("tenants", "add", "acme");
    }

    @Test
    void refusesATenantWhoseLoginsAreInTheFileOfUsers() {
        one.access.hashes.put("acme:anna", "hash");

        assertThat(ctl(TestGateway.ADMIN, "tenants", "add", "acme")).isOne();
        assertThat(printed.toString(UTF_8)).contains("usersFile: acme:anna is the login");
        assertThat(admin("tenants", "add", "beta")).contains("state: active");
    }

    @Test
    void storesAUserUnderItsQualifiedName() {
        admin("tenants", "add", "acme");
        admin("users", "add", "bob", "secret");

        assertThat(admin("--tenant", "acme", "users", "add", "anna", "secret")).contains("name: anna");

        assertThat(admin("users", "list")).contains("$tenant:acme/anna", "bob");
        assertThat(admin("users", "list", "--tenant", "acme")).contains("anna").doesNotContain("$tenant:", "bob");
    }
}
