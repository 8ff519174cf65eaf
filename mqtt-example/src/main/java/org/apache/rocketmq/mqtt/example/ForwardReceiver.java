// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** The HTTP receiver of a forward, which prints one line for each request. */
public final class ForwardReceiver implements Program {

    public static void main(String[] args) {
        System.exit(Program.execute(new ForwardReceiver(), args));
    }

    @Override
    public Options options() {
        return new Options("ForwardReceiver: prints the requests of a forward (HTTP server of the JDK)")
                .with("host", "127.0.0.1", "address to listen on")
                .with("port", 8080, "port to listen on")
                .with("count", 0, "stop after so many requests; 0: never")
                .with("timeout", 0, "give up after so many seconds; 0: never");
    }

    @Override
    public int run(Options options) throws Exception {
        Countdown countdown = new Countdown(options);
        HttpServer server =
                HttpServer.create(new InetSocketAddress(options.text("host"), options.number("port", 0, 65_535)), 0);
        server.createContext("/", exchange -> handle(exchange, countdown));
        server.start();
        try {
            System.out.println("ready port=" + server.getAddress().getPort());
            return countdown.await();
        } finally {
            server.stop(0);
        }
    }

    /** A request beyond {@code --count} gets status 503, so its message waits in the gateway. */
    private static void handle(HttpExchange exchange, Countdown countdown) throws IOException {
        boolean isEvent = exchange.getRequestMethod().equals("POST") && !countdown.isDone();
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            if (isEvent) {
                String topic = exchange.getRequestHeaders().getFirst("ce-subject"); // only in the binary mode
                String line = "received " + (topic == null ? "body=" : "topic=" + topic + " payload=") + body;
                System.out.println(line.replaceAll("\\p{Cc}", " "));
            }
            exchange.sendResponseHeaders(countdown.isDone() ? 503 : 204, -1);
        }
        if (isEvent) {
            countdown.count();
        }
    }
}
