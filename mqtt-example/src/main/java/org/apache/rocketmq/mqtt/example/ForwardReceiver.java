// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** A web application that receives the messages of a forward. It prints each request, a JSON array of CloudEvents. */
public final class ForwardReceiver implements Program {
    private static final int NO_BODY = -1;

    public static void main(String[] args) {
        System.exit(Program.execute(new ForwardReceiver(), args));
    }

    @Override
    public Options options() {
        return new Options("ForwardReceiver: prints the requests of a forward (HTTP server of the JDK)")
                .with("port", 8080, "port on 127.0.0.1")
                .with("count", 0, "stop after so many requests; 0: never")
                .with("timeout", 0, "give up after so many seconds; 0: never");
    }

    @Override
    public int run(Options options) throws Exception {
        Countdown countdown = new Countdown(options);
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), options.number("port", 1, 65_535)), 0);
        server.createContext("/", exchange -> receive(exchange, countdown));
        server.start();
        try {
            System.out.println("ready url=http://127.0.0.1:" + options.text("port") + "/");
            return countdown.await();
        } finally {
            server.stop(1);
        }
    }

    /** Answers after the work: until then, the gateway keeps the messages. */
    private static void receive(HttpExchange exchange, Countdown countdown) throws IOException {
        try (exchange) {
            if (exchange.getRequestMethod().equals("POST")) {
                countdown.print(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            } else { // the gateway asks whether events are welcome
                exchange.getResponseHeaders().add("WebHook-Allowed-Origin", "rocketmq-mqtt");
            }
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_NO_CONTENT, NO_BODY);
        }
    }
}
