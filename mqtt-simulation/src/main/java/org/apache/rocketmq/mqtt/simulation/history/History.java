// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.history;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** All messages, connections and sessions of a run, in the order of their creation. */
public final class History {
    private static final Pattern NUMBER = Pattern.compile("m(\\d{1,6});");
    private static final Pattern PARCEL = Pattern.compile("p(\\d{1,6});");
    public final List<Message> messages = new ArrayList<>();
    public final List<Job> jobs = new ArrayList<>();
    public final List<Parcel> parcels = new ArrayList<>();
    public final List<Parcel.Change> bindingChanges = new ArrayList<>();
    public final List<Connection> connections = new ArrayList<>();
    public final List<Session> sessions = new ArrayList<>();
    public final List<LeaseEnd> leaseEnds = new ArrayList<>();
    /** Since when a connection has consumed jobs. */
    public final Map<Connection, Long> jobConsumers = new LinkedHashMap<>();

    /** Breaches of the protocol that a client saw in a single packet. */
    public final List<String> protocolErrors = new ArrayList<>();
    /** When the faults and the steps were over. */
    public long calm = NEVER;

    private final List<QueueClaim> queueClaims = new ArrayList<>();
    private final Map<String, NavigableSet<Long>> joins = new LinkedHashMap<>();
    private final LongSupplier clock;
    private final int firstNumber;
    private long last;

    private record QueueClaim(String queue, int gateway, long at) {}

    public History(LongSupplier clock) {
        this(clock, 0);
    }

    /** @param firstNumber of its messages, so that those of another history count as never published */
    public History(LongSupplier clock, int firstNumber) {
        this.clock = clock;
        this.firstNumber = firstNumber;
    }
    /** No two results are equal, so that times also give the order of events. */
    public long now() {
        last = Math.max(last + 1, clock.getAsLong());
        return last;
    }

    public Message newMessage(Message.Origin origin, String publisher, String topic, int qos) {
        Message message = new Message(firstNumber + messages.size(), origin, publisher, topic, qos);
        messages.add(message);
        return message;
    }

    public Job newJob(int rejections) {
        Job job = new Job(jobs.size(), rejections, now());
        jobs.add(job);
        return job;
    }

    public Optional<Job> findJob(byte[] payload) {
        return jobs.stream()
                .filter(job -> Arrays.equals(job.payload(), payload))
                .findFirst();
    }

    public Parcel newParcel(Parcel.Way way, Connection connection) {
        Parcel parcel = new Parcel(parcels.size(), way, connection);
        parcels.add(parcel);
        return parcel;
    }

    public Optional<Parcel> findParcel(byte[] payload) {
        return find(payload, PARCEL, parcels, 0);
    }

    public Connection newConnection(Profile client, int gateway) {
        Connection connection = new Connection(client, gateway, now());
        for (Connection earlier : connections) {
            if (earlier.next == null && earlier.client.equals(client)) {
                earlier.next = connection;
            }
        }
        connections.add(connection);
        return connection;
    }

    public Session newSession(Profile client) {
        Session session = new Session(client);
        sessions.add(session);
        return session;
    }
    /** The message whose number is at the start of a payload. */
    public Optional<Message> find(byte[] payload) {
        return find(payload, NUMBER, messages, firstNumber);
    }

    private static <T> Optional<T> find(byte[] payload, Pattern start, List<T> all, int first) {
        Matcher number = start.matcher(new String(payload, 0, Math.min(8, payload.length), StandardCharsets.US_ASCII));
        return number.lookingAt()
                ? Optional.of(Integer.parseInt(number.group(1)) - first)
                        .filter(index -> index >= 0 && index < all.size())
                        .map(all::get)
                : Optional.empty();
    }

    /** A broker is about to store a copy that a gateway sent at this time. */
    public void arrives(String topic, byte[] body, long sent) {
        original(topic, body)
                .filter(message -> message.stored.isEmpty())
                .ifPresent(message -> message.leftGateway = sent);
        original(topic, body)
                .filter(message ->
                        now() - sent > Times.SECOND && message.stored.stream().anyMatch(other -> other > sent))
                .ifPresent(message -> message.lateSends.add(sent));
    }

    public void stored(String topic, Map<String, String> properties, byte[] body) {
        original(topic, body).ifPresent(message -> message.stored.add(now()));
        if (properties.containsKey("mqttRoutedBy")) {
            find(body).ifPresent(message -> message.hasRouteRequest = true);
        }
        if (properties.containsKey("deadReason")) {
            find(body).ifPresent(message -> message.hasDeadLetter = true);
            findJob(body).ifPresent(job -> job.buried = true);
        }
        if (List.of("receipt", "clientReceipt").contains(properties.getOrDefault("TAGS", ""))) {
            String json = new String(body, StandardCharsets.UTF_8);
            messages.get(Integer.parseInt(field(json, "reference")) - firstNumber)
                    .receipts
                    .add(new Receipt(field(json, "client"), field(json, "result"), now()));
        }
    }

    /** The copy that was just stored has a message group. */
    public void grouped(String topic, int queueId, byte[] body) {
        original(topic, body)
                .filter(message -> message.queueOfGroup == null)
                .ifPresent(message -> message.queueOfGroup = new Message.Queue(topic, queueId));
    }

    private static String field(String json, String name) {
        Matcher value = Pattern.compile('"' + name + "\": ?\"([^\"]*)").matcher(json);
        return value.find() ? value.group(1) : "";
    }

    public void storedAt(String broker, byte[] body) {
        find(body).ifPresent(message -> {
            message.brokers.add(broker);
            message.writes.add(now());
        });
    }

    public void listed(byte[] body) {
        find(body).ifPresent(message -> message.listed = now());
    }

    public void lost(String topic, byte[] body, boolean isLost) {
        original(topic, body).ifPresent(message -> {
            message.lostCopies += isLost ? 1 : -1;
            message.hasReturned |= !isLost;
        });
    }
    /** The gateway's own topics have further copies, which consumers do not read. */
    private Optional<Message> original(String topic, byte[] body) {
        return find(body).filter(message -> message.parent().equals(topic) || topic.equals("MQTT_DEFAULT"));
    }

    public void destroyed(byte[] body) {
        findJob(body).ifPresent(job -> job.destroyed = true);
        findParcel(body).ifPresent(parcel -> parcel.destroyed = true);
        find(body).ifPresent(message -> {
            message.destroyed = true;
            message.lastDestroyed = now();
            message.storedUntilLoss = message.stored.size();
        });
    }

    public void entryDestroyed(byte[] body) {
        findJob(body).ifPresent(job -> job.destroyed = true);
        findParcel(body).ifPresent(parcel -> parcel.destroyed = true);
        find(body).ifPresent(message -> {
            message.entryDestroyed = Math.min(message.entryDestroyed, now());
            message.lastEntryDestroyed = now();
            message.lostEntries++;
        });
    }

    public void queueClaimed(String queue, String node) {
        queueClaims.add(new QueueClaim(queue, indexOf(node), now()));
    }

    /** The gateways that have held an AMQP queue in a time. */
    public List<Integer> holdersOf(String queue, long from, long to) {
        List<Integer> holders = new ArrayList<>();
        for (QueueClaim claim : queueClaims) {
            if (claim.queue.equals(queue) && claim.at <= to) {
                if (claim.at <= from) {
                    holders.clear();
                }
                holders.add(claim.gateway);
            }
        }
        return holders;
    }

    /** The claim can be that of any attempt without a CONNACK. */
    public void claimed(String client, String node) {
        connections.stream()
                .filter(each -> each.client.name().equals(client) && each.accepted == NEVER)
                .forEach(each -> each.servedBy.add(indexOf(node)));
    }

    public void parked(String client) {
        latestOf(client).ifPresent(latest -> {
            latest.parked = Math.min(latest.parked, now());
            latest.isParked = true;
        });
    }

    /** A gateway has taken the latest connection of a client over from another one. */
    public void moved(String client, String node) {
        latestOf(client).ifPresent(latest -> {
            latest.moved = now();
            latest.isParked = false;
            latest.servedBy.add(indexOf(node));
        });
    }

    private Optional<Connection> latestOf(String client) {
        return connections.stream()
                .filter(each -> each.client.name().equals(client) && each.accepted != NEVER)
                .reduce((earlier, later) -> later);
    }

    public void joined(String node) {
        joins.computeIfAbsent(node, first -> new TreeSet<>()).add(now());
    }

    /** When the gateway asked for its next lease, and so knew of this end. */
    public long joinedAfter(LeaseEnd end) {
        return Objects.requireNonNullElse(
                joins.getOrDefault(end.node(), new TreeSet<>()).higher(end.ended()), NEVER);
    }

    /** Whether a gateway has asked for a new lease in this time. */
    public boolean hasJoined(int gateway, long from, long to) {
        Long next = joins.getOrDefault("gateway-" + gateway, new TreeSet<>()).ceiling(from);
        return next != null && next <= to;
    }

    public static int indexOf(String node) {
        return Integer.parseInt(node.substring("gateway-".length()));
    }
}
