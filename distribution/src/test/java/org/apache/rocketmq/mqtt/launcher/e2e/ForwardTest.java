// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages reach HTTP receivers as CloudEvents. */
final class ForwardTest extends DeviceFixture {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<JsonObject> accepted = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final CompletableFuture<Void> isStuck = new CompletableFuture<>();
    private HttpServer receiver;
    private volatile ToIntFunction<String> statusOfBody = body -> 200;

    @BeforeEach
    void startReceiver() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.setExecutor(threads);
        receiver.createContext("/events", this::answer);
        receiver.createContext("/stuck", exchange -> {
            isStuck.complete(null);
            end.join();
        });
        receiver.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        int status = body.isEmpty() ? 405 : statusOfBody.applyAsInt(body);
        if (status == 200) {
            JsonElement json = JsonParser.parseString(body);
            (json.isJsonArray() ? json.getAsJsonArray().asList() : List.of(json))
                    .forEach(event -> accepted.add(event.getAsJsonObject()));
        }
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    @AfterEach
    void stop() {
        end.complete(null);
        receiver.stop(0);
        threads.shutdown();
        send("DELETE", "/forwards/" + first, "");
        send("DELETE", "/forwards/stuck" + first, "");
    }

    private Answer save(String name, String path, String... filters) {
        return saveAs("batched", name, path, filters);
    }

    private Answer saveAs(String mode, String name, String path, String... filters) {
        return done("PUT", "/forwards/" + name, body(mode, path, filters));
    }

    private String body(String mode, String path, String... filters) {
        String url = "http://127.0.0.1:" + receiver.getAddress().getPort() + path;
        return "{'mode':'" + mode + "','url':'" + url + "','filters':['" + String.join("','", filters) + "']}";
    }

    private List<String> dataUpTo(String last) {
        return await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(
                        () -> accepted.stream()
                                .map(event -> event.get("data").getAsString())
                                .toList(),
                        data -> data.contains(last));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @Test
    void aReceiverThatRefusesAllIsAProblemAndNoClient() {
        statusOfBody = body -> 400;
        saveAs("structured", first, "/events", first + "/#");
        try (Device device = new Device(gateway)) {
            device.publishNumbers(number -> first, 0, 3).join();
        }

        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(get("/forwards/" + first).text("problem")).contains("refused the last 3");
            assertThat(get("/overview").body().get("connected").getAsInt())
                    .isEqualTo(get("/clients?state=connected").items().size());
        });
    }

    @Test
    void aReceiverThatRefusesArraysGetsAllMessagesAfterAChangeOfTheMode() {
        AtomicInteger emptyArrays = new AtomicInteger();
        statusOfBody = body -> {
            emptyArrays.addAndGet(body.equals("[]") ? 1 : 0);
            return body.startsWith("[") ? 400 : 200;
        };
        save(first, "/events", first + "/#");
        try (Device device = new Device(gateway)) {
            device.publishNumbers(number -> first, 0, 30).join();
        }
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).untilAsserted(() -> {
            assertThat(emptyArrays).hasValueGreaterThan(3);
            assertThat(get("/forwards/" + first).body().toString())
                    .contains("refuses arrays", "\"behind\":30", "\"deadLetters\":0");
            assertThat(get("/overview").body().toString()).contains("refuses arrays");
        });

        saveAs("structured", first, "/events", first + "/#");

        assertThat(dataUpTo("29")).isEqualTo(numbers(30));
        assertThat(get("/forwards/" + first).body().toString())
                .contains("\"deadLetters\":0")
                .doesNotContain("problem");
    }

    @Test
    void keepsThePublishersOrderWhileAnotherReceiverIsStuck() {
        save("stuck" + first, "/stuck", first + "/#");
        save(first, "/events", first + "/a/#", first + "/b", first + "/+/1");
        try (Device device = new Device(gateway, first, false)) {
            device.publish(first + "/c", "not chosen");
            device.publishNumbers(number -> first + (number % 3 == 0 ? "/b" : "/a/" + number % 2), 0, 2_000)
                    .join();
        }

        assertThat(dataUpTo("1999")).isEqualTo(numbers(2_000));
        JsonObject event = accepted.get(0);
        assertThat(Stream.of("specversion", "source", "subject", "mqttclient")
                        .map(name -> event.get(name).getAsString()))
                .containsExactly("1.0", "/forwards/" + first, first + "/b", first);
        assertThat(accepted.stream().map(each -> each.get("id"))).doesNotHaveDuplicates();
        assertThat(get("/groups").body().toString()).doesNotContain(first);
    }

    @Test
    void continuesAfterAnOutageAndAChangeAlsoAtQos0() {
        save(first, "/events", first);
        done("POST", "/publish?qos=0&topic=" + first, "0");
        dataUpTo("0");
        statusOfBody = body -> 503;
        done("POST", "/publish?qos=0&topic=" + first, "1");
        done("POST", "/publish?qos=0&topic=" + first, "2");
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .until(
                        () -> get("/forwards/" + first).body().toString(),
                        text -> text.contains("status 503") && text.contains("\"behind\":2"));

        save(first, "/events", first, first + "/more");
        statusOfBody = body -> 200;
        done("POST", "/publish?topic=" + first + "/more", "3");

        assertThat(dataUpTo("3")).isEqualTo(numbers(4));
    }

    /** The former filter waits a minute for late messages. */
    @Test
    @Tag("slow")
    void aWidenedFilterKeepsTheWaitingMessagesAndTheFormerOneEnds() {
        statusOfBody = body -> 503;
        String session = save(first, "/events", first + "/+").text("session");
        try (Device device = new Device(gateway)) {
            device.publishNumbers(number -> first + "/a", 0, 100).join();

            Answer changed = save(first, "/events", first + "/#");
            device.publishNumbers(number -> first + (number % 2 == 0 ? "/a" : "/a/b"), 100, 120)
                    .join();

            assertThat(changed.body().get("behind").getAsInt()).isEqualTo(100);
        }
        statusOfBody = body -> 200;

        assertThat(dataUpTo("119")).isEqualTo(numbers(120));
        await().atMost(60 + PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(
                                get("/clients/" + encoded(session)).body().toString())
                        .contains(first + "/#")
                        .doesNotContain(first + "/+"));
    }

    @Test
    void aNarrowedFilterNeedsAConfirmationOnlyForTheWaitingMessagesThatItDrops() {
        save(first, "/events", first + "/#");
        try (Device device = new Device(gateway)) {
            device.publish(first + "/c", "has arrived");
            dataUpTo("has arrived");
            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .until(() -> get("/forwards/" + first).body().get("behind").getAsInt() == 0);
            statusOfBody = body -> 503;
            save(first, "/events", first + "/a/#", first + "/b", first + "/+/1");
            device.publishNumbers(
                            number -> first + List.of("/a/0", "/a/1", "/b").get(number % 3), 0, 30)
                    .join();
        }
        String narrow = body("batched", "/events", first + "/a/0");

        Answer refusal = send("PUT", "/forwards/" + first, narrow);

        assertThat(refusal.status()).isEqualTo(409);
        assertThat(refusal.body().toString())
                .contains("drops_messages", "drops 20 waiting messages", "\"dropped\":20,\"droppedBound\":\"exact\"");
        assertThat(get("/forwards/" + first).body().toString()).contains("\"behind\":30", first + "/b");

        assertThat(done("PUT", "/forwards/" + first + "?dropWaiting=true", narrow)
                        .body()
                        .toString())
                .contains("\"behind\":10");
        accepted.clear();
        statusOfBody = body -> 200;
        assertThat(dataUpTo("27")).containsExactly("0", "3", "6", "9", "12", "15", "18", "21", "24", "27");
    }

    @Test
    void onlyTheRefusedMessageOfABatchBecomesADeadLetter() {
        statusOfBody = body -> body.contains("\"data\":\"13\"}") ? 422 : 200;
        String session = "/clients/" + encoded(save(first, "/events", first).text("session"));
        try (Device device = new Device(gateway)) {
            device.publishNumbers(number -> first, 0, 50).join();
        }

        assertThat(dataUpTo("49"))
                .isEqualTo(
                        numbers(50).stream().filter(each -> !each.equals("13")).toList());
        await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(get(session + "/deadletters").items())
                        .singleElement()
                        .satisfies(letter ->
                                assertThat(letter.get("reason").getAsString()).contains("422")));
        statusOfBody = body -> 200;
        done("POST", session + "/deadletters/redeliver", "");
        assertThat(dataUpTo("13")).hasSize(50);
    }

    @Test
    void aDeletedForwardLeavesNothingAlsoDuringARequest() throws Exception {
        String session = save(first, "/stuck", first).text("session");
        done("POST", "/publish?topic=" + first, "unanswered");
        isStuck.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        done("DELETE", "/forwards/" + first, "");
        done("POST", "/publish?topic=" + first, "old");
        assertThat(get("/clients/" + encoded(session)).status()).isEqualTo(404);

        save(first, "/events", first);
        done("POST", "/publish?topic=" + first, "new");

        assertThat(dataUpTo("new")).containsExactly("new");
    }
}
