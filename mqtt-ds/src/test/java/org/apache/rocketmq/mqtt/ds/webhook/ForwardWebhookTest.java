// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cloudevents.CloudEvent;
import io.cloudevents.http.HttpMessageFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Item;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget.Trial;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.Forward.Mode;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The receiver reads its requests with the Java SDK of CloudEvents. */
final class ForwardWebhookTest {
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String BYTES = "application/octet-stream";
    private static final String JSON = "application/json";
    private static final String TOKEN = "token-of-the-test";

    private final List<CloudEvent> events = new CopyOnWriteArrayList<>();
    private final List<String> webhookIds = new CopyOnWriteArrayList<>();
    private final List<ForwardWebhook> forwards = new ArrayList<>();
    private HttpServer receiver;
    private volatile int statusIfUnread = 500;
    private volatile Predicate<String> readsType = type -> true;
    /** Null: arrays go to the SDK, which cannot read them. */
    private volatile @Nullable ToIntFunction<String> statusOfArray;

    private volatile String answer = "";
    private long position;

    private record Sample(Payload payload, @Nullable String declared, String type) {
        static Sample of(String text, @Nullable String declared, String type) {
            return new Sample(Payload.ofUtf8(text), declared, type);
        }

        static Sample typed(String text, String type) {
            return of(text, type, type);
        }
    }

    @BeforeEach
    void start() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            byte[] text = answer.getBytes(UTF_8);
            exchange.sendResponseHeaders(read(exchange), text.length == 0 ? -1 : text.length);
            exchange.getResponseBody().write(text);
            exchange.close();
        });
        receiver.start();
    }

    private int read(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        ToIntFunction<String> ofArray = statusOfArray;
        if (ofArray != null && body.length > 0) {
            return ofArray.applyAsInt(new String(body, UTF_8));
        }
        if (!readsType.test(String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type")))) {
            return statusIfUnread;
        }
        try {
            events.add(HttpMessageFactory.createReaderFromMultimap(exchange.getRequestHeaders(), body)
                    .toEvent());
        } catch (RuntimeException e) { // as a web framework answers
            return statusIfUnread;
        }
        webhookIds.add(exchange.getRequestHeaders().getFirst("webhook-id"));
        return 200;
    }

    @AfterEach
    void stop() {
        forwards.forEach(ForwardWebhook::close);
        receiver.stop(0);
    }

    private ForwardWebhook forward(Mode mode) {
        URI url = URI.create("http://127.0.0.1:" + receiver.getAddress().getPort() + "/");
        Forward forward = new Forward(
                "f", url, List.of(), mode == Mode.BATCHED ? 500 : 1, "a secret of the test", TOKEN, 0, mode, 1);
        ForwardWebhook made = new ForwardWebhook(forward, new CountingMeters(), Host.system());
        forwards.add(made);
        return made;
    }

    private Item item(String topic, Payload payload, PublishProperties properties) {
        Message message = new Message(new TopicName(topic), payload, Qos.AT_LEAST_ONCE, true, new ClientId("c"));
        return new Item(message.with(properties), "b", ++position, 1_000);
    }

    private Item item(Sample sample) {
        return item("a/b", sample.payload, new PublishProperties(false, 0, sample.declared, null, null, List.of()));
    }

    private Item item() {
        return item(Sample.of("on", null, TEXT));
    }

    private static Answer send(ForwardWebhook forward, Item... items) {
        return forward.send(List.of(items), Duration.ofSeconds(30))
                .toCompletableFuture()
                .join()
                .get(0);
    }

    private CloudEvent last() {
        return events.get(events.size() - 1);
    }

    private byte[] lastData() {
        return last().getData() == null ? new byte[0] : last().getData().toBytes();
    }

    @ParameterizedTest
    @EnumSource(names = {"BINARY", "STRUCTURED"})
    void aPayloadKeepsItsBytesAndItsType(Mode mode) {
        ForwardWebhook forward = forward(mode);
        List<Sample> samples = new ArrayList<>(List.of(
                Sample.of("{\"a\":1}", null, JSON),
                Sample.of("\u0000\u0001", null, BYTES),
                Sample.of("\uFEFFa", null, BYTES),
                new Sample(Payload.of(new byte[] {-1, 0}), null, BYTES),
                new Sample(
                        Payload.of(new byte[] {-28}),
                        "text/plain; charset=iso-8859-1",
                        "text/plain; charset=iso-8859-1"),
                Sample.typed("21.5", JSON),
                Sample.typed("{no JSON", JSON),
                Sample.typed("1", "application/cbor"),
                Sample.typed("a,b\r\n", "text/csv")));
        List.of("", "1.10", "4711e5", "12345678901234567890", "true", "\"a\"", " {}", "grüß \"dich\"\n")
                .forEach(text -> samples.add(Sample.of(text, null, TEXT)));
        List.of(
                        "application/senml+json",
                        "application/vnd.plant.v1+json",
                        "application/merge-patch+json",
                        "Application/JSON",
                        JSON + "; charset=utf-8")
                .forEach(type -> samples.add(Sample.typed("{\"a\":1}", type)));

        for (Sample sample : samples) {
            String name = sample.payload.utf8() + " as " + sample.declared;
            assertThat(send(forward, item(sample))).as(name).isEqualTo(Answer.ACCEPTED);
            assertThat(lastData()).as(name).isEqualTo(sample.payload.bytes());
            assertThat(last().getDataContentType()).as(name).isEqualTo(sample.type);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BINARY", "STRUCTURED"})
    void theAttributesDescribeTheMessage(Mode mode) {
        PublishProperties properties = new PublishProperties(
                false,
                0,
                "no type",
                new TopicName("r"),
                Payload.ofUtf8("1"),
                List.of(new PublishProperties.UserProperty("k", "a\r\nb")));

        send(forward(mode), item("a/grün 5%", Payload.ofUtf8("on"), properties));

        assertThat(List.of(last().getId(), last().getSource(), last().getType(), last().getTime()))
                .map(Object::toString)
                .containsExactly("b-1", "/forwards/f", "org.apache.rocketmq.mqtt.message.v1", "1970-01-01T00:00:01Z");
        assertThat(last().getSubject()).isEqualTo(mode == Mode.BINARY ? "a/gr%C3%BCn%205%25" : "a/grün 5%");
        assertThat(List.of("client", "qos", "retain", "contenttype", "responsetopic", "correlation", "userproperties"))
                .map(name -> URLDecoder.decode(String.valueOf(last().getExtension("mqtt" + name)), UTF_8))
                .containsExactly("c", "1", "true", "no type", "r", "MQ==", "[[\"k\",\"a\\r\\nb\"]]");
    }

    @Test
    void aDeviceCannotChooseTheAttributesOfItsEvent() {
        String forged = "{\"specversion\":\"1.0\",\"id\":\"forged\",\"source\":\"/\",\"type\":\"t\"}";

        send(forward(Mode.BINARY), item(Sample.typed(forged, "application/cloudevents+json")));

        assertThat(last().getId()).isEqualTo("b-1");
        assertThat(last().getExtension("mqttcontenttype")).isEqualTo("application/cloudevents+json");
        assertThat(lastData()).asString(UTF_8).isEqualTo(forged);
    }

    @Test
    void equalPayloadsAreNoRepetitions() {
        ForwardWebhook forward = forward(Mode.BINARY);
        Item first = item();

        List.of(first, first, item()).forEach(each -> send(forward, each));

        assertThat(webhookIds.get(0)).isEqualTo(webhookIds.get(1)).isNotEqualTo(webhookIds.get(2));
    }

    @Test
    void aBodyThatFrameworksCannotParseComesAgainAsBytes() {
        ForwardWebhook forward = forward(Mode.BINARY);
        readsType = type -> !type.equals(JSON);
        statusIfUnread = 400;

        assertThat(send(forward, item(Sample.typed("21.5", JSON)))).isEqualTo(Answer.ACCEPTED);
        assertThat(lastData()).asString(UTF_8).isEqualTo("21.5");
        assertThat(last().getExtension("mqttcontenttype")).isEqualTo(JSON);
        assertThat(send(forward, item(Sample.typed("{}", JSON))).kind()).isEqualTo(Answer.Kind.REFUSED);
    }

    @Test
    void onlyAReceiverThatHasNeverReadPlainTextGetsItAsBytes() {
        ForwardWebhook proven = forward(Mode.BINARY);
        send(proven, item());
        readsType = type -> !type.equals(TEXT);
        IntStream.range(0, 10).forEach(attempt -> send(proven, item()));
        assertThat(events).hasSize(1);

        ForwardWebhook fresh = forward(Mode.BINARY);
        IntStream.range(0, 10).forEach(attempt -> send(fresh, item()));

        assertThat(events).hasSize(1 + 7);
        assertThat(last().getDataContentType()).isEqualTo(BYTES);
        assertThat(lastData()).asString(UTF_8).isEqualTo("on");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 413, 415, 422, 500})
    void aReceiverThatReadsNoArraysRefusesNoMessage(int status) {
        ForwardWebhook forward = forward(Mode.BATCHED);
        statusIfUnread = status;

        for (int attempt = 0; attempt < 10; attempt++) {
            Answer failure = send(forward, item());
            assertThat(failure.kind()).isEqualTo(Answer.Kind.FAILED);
            assertThat(failure.reason()).contains("status " + status, "array", "mode structured or binary");
        }
        assertThat(events).isEmpty();
    }

    @Test
    void aReceiverThatAcceptsAnEmptyArrayHasRefusedTheMessage() {
        statusOfArray = body -> body.equals("[]") ? 200 : 422;

        assertThat(send(forward(Mode.BATCHED), item()))
                .isEqualTo(Answer.refused("the receiver answered with status 422"));
    }

    @Test
    void aReceiverThatStopsReadingArraysRefusesNoMessage() {
        ForwardWebhook forward = forward(Mode.BATCHED);
        statusOfArray = body -> 200;
        assertThat(send(forward, item())).isEqualTo(Answer.ACCEPTED);

        statusOfArray = body -> 400;

        assertThat(send(forward, item()).reason()).contains("refuses arrays");
    }

    @Test
    void anAcceptedBatchDoesNotMakeLaterRefusalsOfArraysCount() {
        ForwardWebhook forward = forward(Mode.BATCHED);
        Item bad = item(Sample.of("bad", null, TEXT));
        statusOfArray = body -> body.equals("[]") || body.contains("bad") ? 400 : 200;

        assertThat(List.of(bad, item(), bad, bad))
                .map(each -> send(forward, each).kind())
                .containsExactly(Answer.Kind.FAILED, Answer.Kind.ACCEPTED, Answer.Kind.FAILED, Answer.Kind.FAILED);
    }

    @Test
    void anOutageAfterARefusalTellsNothingAboutArrays() {
        statusOfArray = body -> body.equals("[]") ? 503 : 400;

        assertThat(send(forward(Mode.BATCHED), item())).isEqualTo(Answer.unavailable("status 503"));
    }

    @Test
    void aTestShowsTheAnswerAsPlainTextWithoutSecrets() {
        ForwardWebhook forward = forward(Mode.BINARY);
        readsType = type -> false;
        answer = "no\r\n\u001b[2J Bearer " + TOKEN;
        assertThat(forward.test(item()).toCompletableFuture().join())
                .isEqualTo(new Trial(false, 500, "no\n\uFFFD[2J Bearer (hidden)"));

        readsType = type -> true;
        answer = "x".repeat(Reply.MOST_BYTES - 10) + TOKEN.repeat(1_000);
        assertThat(forward.test(item()).toCompletableFuture().join())
                .isEqualTo(new Trial(true, 200, "x".repeat(Reply.MOST_BYTES - 10)));

        receiver.stop(0);
        assertThat(forward(Mode.BINARY).test(item()).toCompletableFuture().join())
                .isEqualTo(new Trial(false, null, "no connection to the receiver"));
    }
}
