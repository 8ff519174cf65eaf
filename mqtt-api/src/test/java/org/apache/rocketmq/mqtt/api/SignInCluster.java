// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.api.signin.SignInSettings;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;

/** Two gateways with the same accounts, and a clock that the test moves. */
final class SignInCluster implements AutoCloseable {

    static final String PASSWORD = "a long pass phrase";

    final FastHashing hashing = new FastHashing();
    final AtomicLong millis = new AtomicLong(System.currentTimeMillis());
    final AtomicLong feedNanos = new AtomicLong();
    final TestGateway one;
    final TestGateway two;

    /** Whether the gateways learn of a change only when they ask. */
    volatile boolean losesNotifications;

    private final AccessStore store = new MemoryAccessStore();
    private final List<AccessFeed> feeds = new CopyOnWriteArrayList<>();

    SignInCluster(Path folder, Optional<SignInSettings.Provider> provider) {
        InMemoryCluster cluster = new InMemoryCluster();
        SignInSettings settings = new SignInSettings(Duration.ofHours(1), provider);
        Function<AccessFeed, People> people = ofTokens ->
                People.of(newFeed(), settings, hashing, () -> Instant.ofEpochMilli(millis.get()), Host.system());
        one = new TestGateway(cluster.join("one"), new FakeDirectory(), folder, people);
        two = new TestGateway(cluster.join("two"), new FakeDirectory(), folder, people);
        store.listen(() -> feeds.stream().filter(feed -> !losesNotifications).forEach(AccessFeed::check));
    }

    private AccessFeed newFeed() {
        AccessStore silent = (AccessStore) Proxy.newProxyInstance(
                AccessStore.class.getClassLoader(),
                new Class<?>[] {AccessStore.class},
                (proxy, method, arguments) ->
                        method.getName().equals("listen") ? null : method.invoke(store, arguments));
        AccessFeed feed = new AccessFeed(silent, Runnable::run, feedNanos::get);
        feeds.add(feed);
        return feed;
    }

    /** @param pairs names and values */
    static String json(String... pairs) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < pairs.length; i += 2) {
            object.addProperty(pairs[i], pairs[i + 1]);
        }
        return object.toString();
    }

    static JsonObject success(HttpResponse<String> response, String schema) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
        Schema.check(schema, answer);
        return answer;
    }

    static void assertProblem(HttpResponse<String> response, int status, String text) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains(text);
    }

    static String tokenIn(HttpResponse<String> response) {
        return success(response, "SignIn").get("token").getAsString();
    }

    void add(String name, String role) throws Exception {
        success(one.send("PUT", "/operators/" + name, json("role", role, "password", PASSWORD)), "Operator");
    }

    HttpResponse<String> signIn(String name, String password) throws Exception {
        return one.send("POST", "/sign-in", json("name", name, "password", password), "");
    }

    /** Asks the gateway at which the person has not signed in. */
    HttpResponse<String> self(String token) throws Exception {
        return two.send("GET", "/self", "", token);
    }

    @Override
    public void close() {
        one.close();
        two.close();
    }
}
