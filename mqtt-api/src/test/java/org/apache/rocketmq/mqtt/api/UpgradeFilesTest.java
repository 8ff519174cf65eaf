// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.api.access.Token;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A third gateway sends and answers the requests of release 9dc8cae3. */
final class UpgradeFilesTest extends TwoGateways {
    private static final String PASSWORD = "{\"password\":\"p\"}";

    private final List<String> received = new CopyOnWriteArrayList<>();
    private final InMemoryCluster.Member old = cluster.join("old", Feature.compatibleWith("9dc8cae3"));

    @BeforeEach
    void answer() {
        old.serve(Service.OPERATIONS, (from, request) -> {
            received.add(request.utf8().replace('"', '\'').strip());
            return CompletableFuture.completedStage(Payload.ofUtf8("{\"existed\":false}"));
        });
    }

    private String tell(InMemoryCluster.Member from, String request) {
        return from.ask("one", Service.OPERATIONS, Payload.ofUtf8(request.replace('\'', '"')))
                .toCompletableFuture()
                .join()
                .utf8();
    }

    @Test
    void usersChangeInAllFiles() throws Exception {
        assertThat(one.send("PUT", "/users/a", PASSWORD).body()).contains("\"existed\":false", "\"unreached\":[]");
        assertThat(two.send("DELETE", "/users/a?useFile=true", "").statusCode()).isEqualTo(404);
        assertThat(two.access.hashes).containsOnlyKeys("a").isEqualTo(one.access.hashes);

        assertThat(two.send("DELETE", "/users/a", "").body()).contains("\"existed\":true");
        assertThat(one.access.hashes).isEmpty();
        assertThat(received).contains("users.change\n{'name':'a','hash':'hash-1'}", "users.change\n{'name':'a'}");
        assertThat(two.send("DELETE", "/users/a", "").statusCode()).isEqualTo(404);

        cluster.cut("two", "old");
        assertThat(two.send("DELETE", "/users/a", "").body()).contains("\"gateway\":\"old\"");
    }

    @Test
    void onlyForwardsThatTheOldGatewayCanReadAreSaved() throws Exception {
        String forward = "{\"url\":\"http://127.0.0.1:1/\",\"filters\":[\"a\"],";

        assertThat(one.send("PUT", "/forwards/f", forward + "\"mode\":\"binary\"}")
                        .body())
                .contains(Feature.NOT_YET);
        assertThat(one.send("PUT", "/forwards/f", forward + "\"maxRequests\":2}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(one.send("GET", "/forwards/f", "").statusCode()).isEqualTo(404);
    }

    @Test
    void tokensChangeInAllFiles() throws Exception {
        String created = one.send("PUT", "/tokens/t", "{\"role\":\"viewer\"}").body();
        String secret =
                JsonParser.parseString(created).getAsJsonObject().get("token").getAsString();
        assertThat(two.tokens.ofFile()).hasSize(1).isEqualTo(one.tokens.ofFile());

        assertThat(two.send("DELETE", "/tokens/t", "").statusCode()).isEqualTo(200);
        assertThat(one.tokens.find(secret)).isNull();
        assertThat(received).contains(putToken(secret), "tokens.delete\n{'name':'t'}");
        assertThat(two.send("DELETE", "/tokens/t", "").statusCode()).isEqualTo(404);
    }

    private static String putToken(String secret) {
        return "tokens.put\n{'name':'t','role':'viewer','hash':'" + Token.hashOf(secret) + "'}";
    }

    @Test
    void changesAtTheOldGatewayApply() {
        assertThat(tell(old, "users.change\n{'name':'a','hash':'hash'}")).contains("\"existed\":false");
        assertThat(tell(old, putToken("secret"))).contains("\"existed\":true");
        assertThat(one.access.hashes).containsEntry("a", "hash");
        assertThat(one.tokens.find("secret")).isNotNull();

        assertThat(tell(old, "users.change\n{'name':'a'}")).contains("\"existed\":true");
        assertThat(tell(old, "tokens.delete\n{'name':'t'}")).contains("\"existed\":true");
        assertThat(one.access.hashes).isEmpty();
        assertThat(one.tokens.find("secret")).isNull();
    }

    @Test
    void theMetadataTakesOverAfterTheUpgrade() throws Exception {
        cluster.kill("old");

        assertThat(one.send("PUT", "/users/a", PASSWORD).statusCode()).isEqualTo(200);
        assertThat(one.access.hashes).isEmpty();
        assertThatThrownBy(() -> tell(cluster.join("late"), "users.change\n{'name':'a'}"))
                .hasMessageContaining("the upgrade has ended");
    }
}
