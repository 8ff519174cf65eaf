// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.compare.Action.Option;
import org.apache.rocketmq.mqtt.common.compare.Action.Verb;
import org.apache.rocketmq.mqtt.common.wire.PacketSocket;
import org.jspecify.annotations.Nullable;

/**
 * Executes one program on one server, in one thread. Used once.
 *
 * <p>A step begins when the step before is answered; deliveries to other clients may still be on their way. A client
 * waits for its deliveries only before its own next step. mosquitto has one thread, so a PINGRESP shows that it has
 * sent them all. A gateway is expected to send as many as mosquitto had at the same point.
 *
 * <p>Nothing answers a will or a message of QoS 0. A program with these has a witness, which subscribes to all its
 * topics, and the next step waits for the witness.
 */
final class Run implements AutoCloseable {

    private static final String WITNESS = "witness5";
    private static final String AUDITOR = "auditor5";
    private static final Action SUBSCRIBE_ONE = Action.of(Verb.SUBSCRIBE, "one/#");
    private static final Action SUBSCRIBE_TWO =
            Action.of(Verb.SUBSCRIBE, "two/#").with(Option.JOINED, true);

    /** Ends a run that has waited in vain. */
    private static final class TimeoutException extends Exception {
        private final transient Trace.Timeout timeout;

        TimeoutException(Trace.Timeout timeout) {
            this.timeout = timeout;
        }
    }

    private final List<InetSocketAddress> nodes;
    private final Namespace names;
    private final Corrections corrections;
    private final @Nullable Trace reference;
    private final Duration patience;
    private final Selector selector = Selector.open();
    private final Map<String, Client> clients = new LinkedHashMap<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Messages messages;
    private final Trace trace = new Trace();

    /** Clients that may still be waiting for retained messages. */
    private final Set<Client> subscribing = new LinkedHashSet<>();

    private int checkpoint;
    private boolean cleaning;

    /** @param reference the trace of mosquitto; null if this run is on mosquitto */
    Run(
            List<InetSocketAddress> nodes,
            Namespace names,
            Corrections corrections,
            @Nullable Trace reference,
            Duration patience)
            throws IOException {
        this.nodes = nodes;
        this.names = names;
        this.corrections = corrections;
        this.reference = reference;
        this.patience = patience;
        this.messages = new Messages(names, message -> clients.values().forEach(client -> client.published(message)));
    }

    /** @param linger how long the clients listen for more packets at the end */
    Trace execute(Program program, Duration linger) throws IOException {
        try {
            if (program.steps().stream().anyMatch(step -> step.publishesUnconfirmed() || step.has(Verb.WILL))) {
                perform("start", Step.of(WITNESS, Action.of(Verb.CONNECT), SUBSCRIBE_ONE, SUBSCRIBE_TWO));
            }
            for (int i = 0; i < program.steps().size(); i++) {
                perform(Integer.toString(i + 1), program.steps().get(i));
            }
            audit(program);
            listen(linger);
        } catch (TimeoutException e) {
            trace.timeout = e.timeout;
        }
        connections.forEach(connection -> trace.connections.put(connection.name, List.copyOf(connection.events)));
        return trace;
    }

    /** Shows the final state: what waits in sessions, the retained messages, and the subscriptions. */
    private void audit(Program program) throws IOException, TimeoutException {
        Action acknowledge = Action.of(Verb.ACKNOWLEDGE);
        for (String name : program.clients()) {
            Client client = client(name);
            if (client.isReading()) {
                perform("end", Step.of(name, acknowledge));
            } else if (client.isPersistent() || client.isConnected()) {
                Action connect = Action.of(Verb.CONNECT).with(Option.PERSISTENT, true);
                perform("end", Step.of(name, connect.with(Option.RESUME, Step.isMqtt5(name)), acknowledge));
            }
        }
        Action one = SUBSCRIBE_ONE.with(Option.QOS, 2);
        perform("audit", Step.of(AUDITOR, Action.of(Verb.CONNECT), one, SUBSCRIBE_TWO.with(Option.QOS, 2)));
        // Each light queue gets a last message, so a message too many cannot hide behind the end of the run.
        perform("last", new Step(AUDITOR, toAllTopics(Program.TOPICS, Map.of(Option.QOS, 1))));
        for (Client client : clients.values()) {
            awaitDeliveries(client);
        }
    }

    private static List<Action> toAllTopics(List<String> topics, Map<Option, Integer> options) {
        return topics.stream()
                .map(topic -> new Action(Verb.PUBLISH, topic, options))
                .toList();
    }

    /** Ends all sessions and removes retained messages. Returns whether the server has confirmed this. */
    boolean cleanUp(List<String> retainedTopics) throws IOException {
        cleaning = true;
        Action connect = Action.of(Verb.CONNECT);
        Action disconnect = Action.of(Verb.DISCONNECT);
        try {
            for (Client client : clients.values()) {
                if (client.isConnected()) {
                    perform("", Step.of(client.name, disconnect.with(Option.END_SESSION, Step.isMqtt5(client.name))));
                }
                if (client.isPersistent()) {
                    perform("", Step.of(client.name, connect));
                    perform("", Step.of(client.name, disconnect));
                }
            }
            if (!retainedTopics.isEmpty()) {
                Map<Option, Integer> removal = Map.of(Option.QOS, 1, Option.RETAIN, 1, Option.EMPTY, 1);
                perform("", Step.of(AUDITOR, connect));
                perform("", new Step(AUDITOR, toAllTopics(retainedTopics, removal)));
                perform("", Step.of(AUDITOR, disconnect));
            }
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** The most acknowledgements that a client has withheld at a time. */
    int mostWithheld(String client) {
        return client(client).inbox.mostWithheld();
    }

    private void perform(String line, Step step) throws IOException, TimeoutException {
        Client client = client(step.client());
        boolean mayPublishWill = client.hasWill() && (step.endsConnection() || step.has(Verb.CONNECT));
        if (mayPublishWill || step.actions().stream().anyMatch(action -> action.has(Option.RETAIN))) {
            // A subscriber cannot tell whether another client replaced a retained message before or after its SUBACK.
            for (Client subscriber : List.copyOf(subscribing)) {
                awaitDeliveries(subscriber);
            }
        }
        awaitDeliveries(client);
        if (client.isReading() && (step.has(Verb.CONNECT) || step.has(Verb.RESET) || step.has(Verb.STALL))) {
            client.connection().probe();
            awaitAnswers(client.connection()); // the server has read all acknowledgements
        }
        Connection old = client.isConnected() && step.has(Verb.CONNECT) ? client.connection() : null;
        int published = messages.size();
        client.begin(step);
        write(line, step, client);
        awaitAnswers(client.connection());
        if (old != null) {
            awaitAnswers(old);
        }
        if (reference == null && client.isReading()) {
            ping(client.connection());
        }
        if (step.has(Verb.SUBSCRIBE)) {
            subscribing.add(client);
        }
        long confirmed = step.actions().stream()
                .filter(action -> action.verb() == Verb.PUBLISH)
                .count();
        if (!cleaning && (step.publishesUnconfirmed() || messages.size() > published + confirmed)) {
            awaitDeliveries(client(WITNESS));
        }
    }

    private void write(String line, Step step, Client client) throws IOException, TimeoutException {
        List<Action> actions = step.actions();
        Message will = null;
        int next = 0;
        while (next < actions.size()) {
            Action action = actions.get(next);
            String label = line + "." + (next + 1);
            List<Action> packet = packetAt(actions, next);
            next += packet.size();
            switch (action.verb()) {
                case WILL -> will = new Message(label, client.name, action);
                case CONNECT -> {
                    if (client.isConnected()) {
                        takeOver(client, action);
                    }
                    client.connect(open(line, client, action), action, will, step.endsConnection());
                }
                case PUBLISH ->
                    client.publish(
                            new Message(label, client.name, action), next < actions.size(), step.endsConnection());
                case SUBSCRIBE -> client.subscribe(label, packet);
                case UNSUBSCRIBE -> client.unsubscribe(label, packet);
                case WITHHOLD -> client.inbox.withhold(action);
                case ACKNOWLEDGE -> client.inbox.acknowledge(client.connection().link);
                case PAUSE -> listen(Duration.ofMillis(reference == null ? 0 : action.get(Option.MILLIS)));
                case STALL -> client.stall();
                case DISCONNECT, CLOSE, RESET -> {
                    client.end(action, actions.size() > 1);
                    close(client.connection().link, action.verb());
                }
            }
        }
        client.connection().link.flush();
    }

    /** The action at an index, with those that are joined to it. */
    private static List<Action> packetAt(List<Action> actions, int index) {
        int end = index + 1;
        while (end < actions.size()
                && actions.get(end).has(Option.JOINED)
                && actions.get(end).verb() == actions.get(index).verb()) {
            end++;
        }
        return actions.subList(index, end);
    }

    private void close(PacketSocket link, Verb how) {
        if (how == Verb.RESET && reference != null) {
            link.close();
        } else if (how != Verb.DISCONNECT || (reference != null && !cleaning)) {
            link.shutdownOutput(); // elsewhere the server closes first, which spares the ports of the clients
        }
    }

    private void takeOver(Client client, Action connect) throws IOException, TimeoutException {
        boolean closesFirst =
                client.hasWill() && client.resumes(connect) && corrections.make(KnownDifference.TAKEOVER_WILL);
        client.abandon();
        if (closesFirst) {
            client.connection().link.shutdownOutput();
            awaitAnswers(client.connection());
        }
    }

    private Connection open(String line, Client client, Action connect) {
        InetSocketAddress node = nodes.get(connect.get(Option.ELSEWHERE) % nodes.size());
        Connection connection = new Connection(
                client.name + "@" + line,
                Step.isMqtt5(client.name),
                reader -> PacketSocket.selected(node, selector, reader),
                client.inbox,
                corrections);
        connections.add(connection);
        return connection;
    }

    private void awaitDeliveries(Client client) throws IOException, TimeoutException {
        subscribing.remove(client);
        if (cleaning || !client.isReading()) {
            return;
        }
        Connection connection = client.connection();
        if (reference == null) {
            int sent;
            do { // an acknowledgement may make room for more deliveries
                sent = connection.link.packetsSent() + 1;
                ping(connection);
            } while (connection.link.packetsSent() > sent);
            trace.checkpoints.add(connection.events.size());
        } else {
            int due = reference.checkpoints.get(checkpoint++);
            long deliveries = Trace.deliveries(reference.events(connection.name).subList(0, due));
            await(connection, due, () -> Trace.deliveries(connection.events) >= deliveries);
        }
        client.inbox.backlog.clear();
    }

    private void ping(Connection connection) throws IOException, TimeoutException {
        connection.ping();
        awaitAnswers(connection);
    }

    private void awaitAnswers(Connection connection) throws IOException, TimeoutException {
        await(connection, 0, () -> true);
    }

    private void await(Connection connection, int due, BooleanSupplier delivered) throws IOException, TimeoutException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!connection.awaited().isEmpty() || !delivered.getAsBoolean()) {
            if (!connection.link.isOpen() || !poll(deadline)) {
                throw new TimeoutException(new Trace.Timeout(connection.name, due, connection.awaited()));
            }
        }
    }

    private void listen(Duration time) throws IOException {
        long deadline = System.nanoTime() + time.toNanos();
        boolean more = !time.isZero();
        while (more) {
            more = poll(deadline);
        }
    }

    /** Reads what has arrived at any connection. Returns false if the deadline has passed and nothing was there. */
    private boolean poll(long deadline) throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        Consumer<SelectionKey> read = key -> ((Runnable) key.attachment()).run();
        if (millis <= 0) {
            return selector.selectNow(read) > 0 && millis > -patience.toMillis();
        }
        selector.select(read, millis);
        return true;
    }

    private Client client(String name) {
        return clients.computeIfAbsent(name, key -> new Client(name, names, messages, corrections));
    }

    @Override
    public void close() throws IOException {
        connections.forEach(connection -> connection.link.close());
        selector.close();
    }
}
