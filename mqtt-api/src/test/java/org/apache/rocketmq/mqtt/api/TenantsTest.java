// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.apache.rocketmq.mqtt.api.ctl.Ctl;
import org.junit.jupiter.api.Test;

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
        admin("--tenant", "cars", "users", "add", "cars:anna", "secret");
        assertThat(admin("users", "list")).contains("cars:old", "vans:eve").doesNotContain("bob");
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
