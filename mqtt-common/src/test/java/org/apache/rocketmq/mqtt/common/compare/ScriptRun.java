// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The clients, names and notes of one {@link Situation} on one server. One thread owns it. */
final class ScriptRun implements AutoCloseable {

    private final InetSocketAddress server;
    private final String id = UUID.randomUUID().toString();
    private final List<ScriptClient> clients = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** No other run uses this topic, or those below it. */
    final String topic = "compare-one/" + id;

    ScriptRun(InetSocketAddress server) {
        this.server = server;
    }

    /** A client that is not connected yet. A name that ends with 5 speaks MQTT 5.0. */
    ScriptClient client(String name) {
        ScriptClient client = new ScriptClient(server, id + name, name.endsWith("5"));
        clients.add(client);
        return client;
    }

    /** A connected client of MQTT 5.0 with a new id. */
    ScriptClient another() throws IOException {
        return client(clients.size() + "-5").connect();
    }

    /** Returns when this time has passed on the server's clock, which counts whole seconds. */
    void pass(int seconds) throws IOException {
        String clock = topic + "-clock" + clients.size();
        ScriptClient watcher = another().subscribe(clock, 1);
        client(clients.size() + "-5")
                .persistent()
                .will(clock, seconds)
                .connect()
                .drop();
        watcher.take();
    }

    /** Publishes a last message, and notes what the client gets before it. */
    void noteMessages(ScriptClient client) throws IOException {
        another().publish(topic, ScriptClient.END, 1);
        noteRanges(client.takeUntilEnd());
    }

    /** Notes consecutive numbers as a range: {@code [1..3, 5]}. */
    void noteRanges(List<String> labels) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < labels.size(); i++) {
            String label = labels.get(i);
            if (i + 1 == labels.size()
                    || !label.matches("\\d+")
                    || !labels.get(i + 1).equals(Integer.toString(Integer.parseInt(label) + 1))) {
                ranges.add(first == i ? label : labels.get(first) + ".." + label);
                first = i + 1;
            }
        }
        note(ranges.toString());
    }

    void note(String seen) {
        notes.add(seen);
    }

    String result() {
        return String.join("; ", notes);
    }

    @Override
    public void close() throws IOException {
        for (ScriptClient client : clients) {
            client.close();
        }
    }
}
