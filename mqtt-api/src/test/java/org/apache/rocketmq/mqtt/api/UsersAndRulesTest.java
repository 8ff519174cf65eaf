// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.StoredRuleText;
import org.junit.jupiter.api.Test;

final class UsersAndRulesTest extends TwoGateways {

    @Test
    void usersChangeOnAllGatewaysAndTheirPasswordsStaySecret() throws Exception {
        assertThat(one.send("PUT", "/users/alice", "{\"password\":\"top-secret\"}")
                        .body())
                .contains("\"existed\":false");
        two.access.hashes.put("bob", "hash");

        assertThat(two.send("GET", "/overview", "").body()).contains("usersFile: differs");
        assertThat(one.get("/users?limit=1", "UserPage").toString())
                .contains("{\"name\":\"alice\",\"missingOn\":[],\"source\":\"metadata\"}", "\"next\":\"alice\"");
        assertThat(one.get("/users?after=alice", "UserPage").toString())
                .contains("{\"name\":\"bob\",\"missingOn\":[\"one\"],\"source\":\"file\"}");
        assertThat(one.get("/audit", "AuditPage").toString())
                .contains("/users/alice")
                .doesNotContain("top-secret");

        assertThat(one.send("DELETE", "/users/bob", "").statusCode()).isEqualTo(200);
        assertThat(two.get("/users", "UserPage").toString()).contains("alice").doesNotContain("bob");
        assertThat(one.send("DELETE", "/users/bob", "").statusCode()).isEqualTo(404);
        assertThat(one.send("PUT", "/users/carol", "{}").body()).contains("password: 0 characters");
    }

    @Test
    void anImportTakesTheValidUsersAndCanBeRepeated() throws Exception {
        String body =
                "{'users':[{'name':'a','hash':'hash'},{'name':'b','hash':'md4'},{'name':'c','password':'p'},{'name':'a','hash':'hash2'},{}]}"
                        .replace('\'', '"');

        JsonObject first = JsonParser.parseString(
                        one.send("POST", "/users/import", body).body())
                .getAsJsonObject();

        Schema.check("ImportedUsers", first);
        assertThat(first.toString())
                .contains(
                        "\"added\":2",
                        "1,\"reason\":\"unknown hash",
                        "3,\"reason\":\"duplicate",
                        "4,\"reason\":\"name");
        assertThat(two.send("POST", "/users/import", body).body()).contains("\"added\":0", "\"unchanged\":2");
        assertThat(one.send("POST", "/users/import", "{\"users\":[null]}").statusCode())
                .isEqualTo(400);
    }

    @Test
    void pagesOfUsersMergeBothSourcesAndSkipRevokedNames() throws Exception {
        List.of("a", "b", "c", "d", "f").forEach(name -> two.access.hashes.put(name, "hash"));
        for (String name : List.of("a", "b", "c")) {
            one.send("DELETE", "/users/" + name, "");
        }
        one.send("PUT", "/users/e", "{\"password\":\"p\"}");
        one.send("PUT", "/users/f", "{\"password\":\"p\"}");

        List<String> names = new ArrayList<>();
        for (String after = ""; after != null; ) {
            JsonObject page = one.get("/users?limit=1" + after, "UserPage");
            page.getAsJsonArray("items")
                    .forEach(
                            item -> names.add(item.getAsJsonObject().get("name").getAsString()));
            after = page.has("next") ? "&after=" + page.get("next").getAsString() : null;
        }
        assertThat(names).containsExactly("d", "e", "f");
    }

    @Test
    void storedRulesSurviveAMistakeAndAnOutdatedEdit() throws Exception {
        assertThat(one.send("PUT", "/rules/stored", "{\"text\":\"deny both\",\"revision\":0}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(two.send("PUT", "/rules/stored", "{\"text\":\"allow both\",\"revision\":0}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(two.send("PUT", "/rules/stored", "{\"text\":\"permit\"}").body())
                .contains("line 1");
        assertThat(two.send("PUT", "/rules/stored", "{}").statusCode()).isEqualTo(400);

        assertThat(two.get("/rules/stored", "StoredRules").get("text").getAsString())
                .isEqualTo("deny both");
    }

    @Test
    void aDecisionNamesItsRuleAndUsesTheUserOfTheConnectedClient() throws Exception {
        two.clients.connect("pump", "plant");
        String question = "/rules/decision?client=pump&action=publish&topic=plant/1";

        assertThat(one.get(question, "Decision").toString())
                .contains("\"isAllowed\":true", "Allowed by line 1 of conf/acl.conf");
        assertThat(one.get(question + "&user=guest", "Decision").toString())
                .contains("Denied by line 4", "\"others\":[]");
        assertThat(one.get(question + "/b/c/d/e/f", "Decision").toString()).contains("\"by\":\"limit\"");
        assertThat(one.get("/rules/decision?client=pump&action=publish&topic=%24reply/1", "Decision")
                        .toString())
                .contains("\"isAllowed\":true", "reserved");
        assertThat(one.send("GET", question + "/%23", "").statusCode()).isEqualTo(400);
    }

    @Test
    void aClientThatHasLeftIsCheckedWithTheUserOfItsLastConnection() throws Exception {
        two.reportConnections("pump", 1, "not_authorized");

        assertThat(one.get("/rules/decision?client=pump&action=publish&topic=pumps/1", "Decision")
                        .toString())
                .contains("\"user\":\"pumps\"", "Allowed by line 1");
    }

    @Test
    void namesAGatewayThatDecidesOtherwise() throws Exception {
        two.access.allowsAll = true;

        assertThat(one.get("/rules/decision?client=pump&action=publish&topic=x", "Decision")
                        .get("others")
                        .toString())
                .contains("\"gateway\":\"two\",\"isAllowed\":true");
    }

    @Test
    void showsTheConfigurationOfAnyGateway() throws Exception {
        assertThat(one.get("/rules?limit=1", "RulePage").toString()).contains("\"warnings\":1", "\"next\":\"1\"");
        assertThat(one.get("/rules?after=1&gateway=two", "RulePage").toString())
                .contains("* is no wildcard", "\"two\"");
        assertThat(one.get("/listeners?gateway=two", "Setup").toString()).contains("CN=gateway", "8883");
        assertThat(one.get("/settings", "SettingPage").toString()).contains("service.conf");
        assertThat(one.send("GET", "/settings?gateway=three", "").statusCode()).isEqualTo(404);
    }

    @Test
    void theAuditLogHasFiltersAndPagesOverAllGateways() throws Exception {
        for (int i = 0; i < 5; i++) {
            (i % 2 == 0 ? one : two).send("PUT", "/bans/client/c" + i + "?reason=Noisy", "");
            one.send("POST", "/publish?topic=a", "x");
        }
        List<String> actions = new ArrayList<>();
        for (String after = ""; after != null; ) {
            JsonObject page = one.get("/audit?kind=change&text=noisy&limit=2" + after, "AuditPage");
            page.getAsJsonArray("items")
                    .forEach(item ->
                            actions.add(item.getAsJsonObject().get("action").getAsString()));
            after = page.has("next") ? "&after=" + page.get("next").getAsString() : null;
        }

        assertThat(actions).hasSize(5).doesNotHaveDuplicates().allMatch(action -> action.contains("/bans/client/c"));
        assertThat(one.get("/audit?kind=publish", "AuditPage").getAsJsonArray("items"))
                .singleElement()
                .asString()
                .contains("\"count\":5");
        assertThat(one.get("/audit?who=nobody", "AuditPage").getAsJsonArray("items"))
                .isEmpty();
    }

    private JsonObject importTwo(String options) throws Exception {
        String body = "{" + options + "'users':[{'name':'a','hash':'hash'},{'name':'b','password':'p'}]}";
        return SignInCluster.success(one.send("POST", "/users/import", body.replace('\'', '"')), "ImportedUsers");
    }

    @Test
    void anImportUndoesChangesOnlyOnRequest() throws Exception {
        long began = importTwo("").get("revision").getAsLong();
        two.send("DELETE", "/users/a", "");
        two.send("PUT", "/users/b", "{\"password\":\"other\"}");

        for (String options : List.of("", "'overwrite':true,'revision':" + began + ",")) {
            assertThat(importTwo(options).toString())
                    .contains("a was removed", "b was stored with another hash", "\"added\":0,\"changed\":0");
        }
        assertThat(importTwo("'overwrite':true,").toString()).contains("\"added\":1,\"changed\":1", "\"skipped\":[]");
    }

    @Test
    void aRemovalDuringAnImportWins() throws Exception {
        one.access.whileHashing = () -> directory
                .access
                .write(AccessStore.USERS, List.of(new AccessStore.Edit("a", AccessStore.REVOKED)))
                .toCompletableFuture()
                .join();

        assertThat(importTwo("'overwrite':true,").toString()).contains("a was removed during this import");
        assertThat(two.get("/users", "UserPage").toString()).contains("\"b\"").doesNotContain("\"a\"");
    }

    private int storeRules(String text) throws Exception {
        return one.send("PUT", "/rules/stored", "{\"text\":\"" + text + "\"}").statusCode();
    }

    private List<AccessStore.Row> ruleRows(String prefix) {
        return directory
                .access
                .list(AccessStore.RULES, prefix, "", AccessStore.MAX_NAMES)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aPreviewAddsUpAllGateways() throws Exception {
        one.clients.connect("a", "plant");
        two.clients.connect("b", "plant");

        assertThat(SignInCluster.success(one.send("POST", "/rules/preview", "{\"text\":\"deny both\"}"), "RulePreview")
                        .toString())
                .contains("\"connected\":2", "\"affected\":2", "\"a\"", "\"b\"");
        assertThat(ruleRows("")).map(AccessStore.Row::name).doesNotContain(AccessStore.RULES);
    }

    @Test
    void marksSavedRulesAsDenyingTheRestAndShowsThemAsTheyWereSent() throws Exception {
        storeRules("deny both topic=a");

        assertThat(ruleRows("")).singleElement().matches(row -> StoredRuleText.isMarked(row.value()));
        assertThat(two.get("/rules/stored", "StoredRules").get("text").getAsString())
                .isEqualTo("deny both topic=a");
    }

    @Test
    void keepsAFewFormerRulesOnceSubscriptionsCanBePartial() throws Exception {
        storeRules("allow both");
        assertThat(ruleRows(AccessStore.FORMER_RULES)).isEmpty();

        for (int i = 0; i < 2 * AccessStore.MAX_FORMER_RULES; i++) {
            assertThat(storeRules("allow partial user=" + i)).isEqualTo(200);
        }
        assertThat(ruleRows(AccessStore.FORMER_RULES)).hasSizeBetween(1, AccessStore.MAX_FORMER_RULES);
    }
}
