// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * An HTTP server that receives events. It accepts them unless the test chooses other answers. It does not answer OPTIONS
 * unless the test permits events.
 */
public final class Receiver implements AutoCloseable {

    private final HttpServer server;
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final List<Received> questions = new CopyOnWriteArrayList<>();
    private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
    private final Queue<Answer> answersToQuestions = new ConcurrentLinkedQueue<>();
    private volatile String permitted = "";

    public record Received(Headers headers, String body) {
        String header(String name) {
            return headers.getFirst(name);
        }
    }

    /** @param headers names and values in turn */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int status, String... headers) {}

    public Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/events");
    }

    /** Status codes for the next requests; 200 for those after them. Replaces earlier ones. */
    public void answerWith(Integer... statusCodes) {
        answers.clear();
        Stream.of(statusCodes).map(Answer::new).forEach(answers::add);
    }

    void answerWith(Answer next) {
        answers.add(next);
    }

    void answerQuestionWith(Answer next) {
        answersToQuestions.add(next);
    }

    /** Answers the following requests for permission. */
    void permit(String origin) {
        permitted = origin;
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        Received request = new Received(exchange.getRequestHeaders(), body);
        Answer answer;
        if (exchange.getRequestMethod().equals("OPTIONS")) {
            questions.add(request);
            Answer usual = permitted.isEmpty() ? new Answer(405) : new Answer(200, "WebHook-Allowed-Origin", permitted);
            answer = Objects.requireNonNullElse(answersToQuestions.poll(), usual);
        } else {
            answer = Objects.requireNonNullElse(answers.poll(), new Answer(200));
            received.add(request); // only now: a test that sees it may set the next answers
        }
        for (int i = 0; i < answer.headers.length; i += 2) {
            exchange.getResponseHeaders().add(answer.headers[i], answer.headers[i + 1]);
        }
        exchange.sendResponseHeaders(answer.status, -1);
        exchange.close();
    }

    /** Requests with an event. */
    public List<Received> received() {
        return received;
    }

    /** Requests for permission. */
    List<Received> questions() {
        return questions;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
