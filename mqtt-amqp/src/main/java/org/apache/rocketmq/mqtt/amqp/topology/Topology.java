// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.jspecify.annotations.Nullable;

/**
 * All exchanges and the bindings between them, the <i>links</i>, as the bookmarks had them at one moment. A change is a map
 * of bookmarks. If it affects queues, the topology is <i>pending</i> until these follow it. Immutable.
 */
public final class Topology {
    public static final String DIRECT = "amq.direct";

    static final String PREFIX = "amqp/";

    /** Each change gives it another number. */
    static final String VERSION = PREFIX + "version";

    private static final String PENDING = PREFIX + "pending";
    private static final String EXCHANGE = PREFIX + "exchange/";
    private static final String LINK = PREFIX + "link/";

    private static final long ABSENT = -1;
    // which queues a pending change may affect: any, or only those with listed bindings of a deleted exchange
    private static final long FOR_ALL = 0;
    private static final long FOR_LISTED = 1;

    // whether all queues follow a link
    private static final long NEW_LINK = 0;
    private static final long FOLLOWED_LINK = 1;

    /** This bit is set if all queues of the exchange store their bindings as periods. Exchanges that were stored before 2.0.0 lack it. */
    private static final long LISTED = 32;

    private static final int MOST_EXCHANGES = 1_000;

    /** For all links. One queue may have to store them all. */
    private static final int MOST_CHARACTERS = 256 << 10;

    private static final Map<String, Exchange> BUILT_IN = Map.of(
            "",
            Exchange.builtIn(Exchange.Type.DIRECT),
            DIRECT,
            Exchange.builtIn(Exchange.Type.DIRECT),
            Addresses.TOPIC_EXCHANGE,
            Exchange.builtIn(Exchange.Type.TOPIC),
            "amq.fanout",
            Exchange.builtIn(Exchange.Type.FANOUT),
            "amq.headers",
            Exchange.builtIn(Exchange.Type.HEADERS),
            "amq.match",
            Exchange.builtIn(Exchange.Type.HEADERS));

    private final Map<String, Long> bookmarks;
    private final Map<String, Exchange> exchanges = new HashMap<>(BUILT_IN);
    private final Set<String> listed = new HashSet<>(List.of("amq.fanout", "amq.headers", "amq.match"));
    private final List<Binding> links = new ArrayList<>();
    private final Map<String, List<Binding>> byDestination = new HashMap<>();

    /** The links that all queues follow, by source. */
    private final Map<String, List<Binding>> followed = new HashMap<>();

    private final Set<String> beforeHeaders;

    Topology(Map<String, Long> stored) {
        bookmarks = new TreeMap<>(stored);
        Map<String, String> alternates = new HashMap<>();
        below(LINK).forEach((text, state) -> {
            Binding link = Binding.FORMAT.decode(Base64.getDecoder().decode(text));
            links.add(link);
            byDestination
                    .computeIfAbsent(destinationOf(link), name -> new ArrayList<>())
                    .add(link);
            if (state == FOLLOWED_LINK) {
                followed.computeIfAbsent(link.source(), name -> new ArrayList<>())
                        .add(link);
            }
            if (link.isAlternate()) {
                alternates.put(link.source(), destinationOf(link));
            }
        });
        below(EXCHANGE).forEach((name, bits) -> {
            exchanges.put(name, Exchange.of(bits, alternates.get(name)));
            if ((bits & LISTED) != 0) {
                listed.add(name);
            }
        });
        beforeHeaders = leadingTo(namesWith(exchange -> exchange.type() == Exchange.Type.HEADERS));
    }

    private Map<String, Long> below(String prefix) {
        Map<String, Long> found = new TreeMap<>();
        bookmarks.forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    private Stream<String> namesWith(Predicate<Exchange> test) {
        return exchanges.entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(Map.Entry::getKey);
    }

    static String destinationOf(Binding link) {
        return Objects.requireNonNull(link.destination());
    }

    static String bookmarkOf(String exchange) {
        return EXCHANGE + exchange;
    }

    private static String bookmarkOf(Binding link) {
        return LINK + Base64.getEncoder().encodeToString(Binding.FORMAT.encode(link));
    }

    /** Negative if there is no such bookmark. */
    long valueOf(String bookmark) {
        return bookmarks.getOrDefault(bookmark, ABSENT);
    }

    public boolean isPending() {
        return bookmarks.containsKey(PENDING);
    }

    boolean isPendingOnlyForListed() {
        return valueOf(PENDING) == FOR_LISTED;
    }

    public @Nullable Exchange find(String name) {
        return exchanges.get(name);
    }

    /** Whether an exchange exists for publishers. It does not before the queues behind its alternate follow it. */
    public boolean isOpen(String name) {
        Exchange found = exchanges.get(name);
        return found != null
                && (found.alternate() == null || followedFrom(name).stream().anyMatch(Binding::isAlternate));
    }

    /** @throws AmqpException if there is no such exchange */
    public Exchange require(String name) {
        Exchange found = exchanges.get(name);
        if (found == null) {
            throw notFound(name);
        }
        return found;
    }

    public static AmqpException notFound(String name) {
        return ReplyCode.NOT_FOUND.because("no exchange '" + name + "'");
    }

    /** Whether {@link ListedBindings} has all bindings of queues to an exchange. */
    public boolean isListed(String exchange) {
        return listed.contains(exchange);
    }

    public List<Binding> links() {
        return Collections.unmodifiableList(links);
    }

    List<Binding> followedFrom(String exchange) {
        return followed.getOrDefault(exchange, List.of());
    }

    /** Whether a message of an exchange can reach a headers exchange. */
    boolean comparesHeaders(String exchange) {
        return beforeHeaders.contains(exchange);
    }

    /** The given exchanges, and all from which links lead to them. */
    private Set<String> leadingTo(Stream<String> names) {
        Set<String> reached = names.collect(Collectors.toCollection(TreeSet::new));
        Deque<String> open = new ArrayDeque<>(reached);
        while (!open.isEmpty()) {
            for (Binding link : byDestination.getOrDefault(open.remove(), List.of())) {
                if (reached.add(link.source())) {
                    open.add(link.source());
                }
            }
        }
        return reached;
    }

    /** Returns the queue's bindings to existing exchanges, and all links that lead to these exchanges. */
    public List<Binding> waysTo(List<Binding> bindings) {
        List<Binding> ways = bindings.stream()
                .filter(each -> each.isOfQueue() && exchanges.containsKey(each.source()))
                .collect(Collectors.toCollection(ArrayList::new));
        leadingTo(ways.stream().map(Binding::source))
                .forEach(name -> ways.addAll(byDestination.getOrDefault(name, List.of())));
        return ways;
    }

    public Map<String, Long> declare(String name, Exchange exchange) {
        if (exchanges.size() - BUILT_IN.size() >= MOST_EXCHANGES) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "too many exchanges (expected: at most " + MOST_EXCHANGES + ")");
        }
        Map<String, Long> change = new HashMap<>(Map.of(bookmarkOf(name), exchange.stored() | LISTED));
        if (exchange.alternate() != null) {
            change.putAll(link(new Binding(name, exchange.alternate(), new Binding.Unrouted())));
        } else if (byDestination.containsKey(name)) { // it is the alternate of another exchange
            change.put(PENDING, FOR_ALL);
        }
        return change;
    }

    /** The change after which {@link #DIRECT} is {@linkplain #isListed listed}. */
    public static Map<String, Long> listDirect() {
        return Map.of(bookmarkOf(DIRECT), Exchange.builtIn(Exchange.Type.DIRECT).stored() | LISTED);
    }

    /** Empty if the link exists. */
    public Map<String, Long> link(Binding link) {
        String destination = destinationOf(link);
        if (bookmarks.containsKey(bookmarkOf(link))) {
            return Map.of();
        } else if (destination.isEmpty() || destination.equals(Addresses.TOPIC_EXCHANGE)) {
            throw ReplyCode.PRECONDITION_FAILED.because("amq.topic and the default exchange cannot follow another"
                    + " exchange (expected: publish to them directly)");
        }
        Map<String, Long> change = new HashMap<>(remove(link::isSameAs));
        change.putAll(Map.of(bookmarkOf(link), NEW_LINK, PENDING, FOR_ALL));
        with(change).checkLinks();
        return Collections.unmodifiableMap(change);
    }

    private void checkLinks() {
        if (below(LINK).keySet().stream().mapToInt(String::length).sum() > MOST_CHARACTERS) {
            throw ReplyCode.PRECONDITION_FAILED.because("too many bindings between exchanges (expected: at most "
                    + MOST_CHARACTERS + " characters in all, about 2,000 bindings)");
        }
        // The gateway of an AMQP publisher chooses the alternate exchange, and messages of devices have no such
        // gateway.
        if (leadingTo(links.stream().filter(Binding::isAlternate).map(Binding::source))
                .contains(Addresses.TOPIC_EXCHANGE)) {
            throw ReplyCode.PRECONDITION_FAILED.because("amq.topic would lead to an exchange with alternate-exchange"
                    + " (expected: exchanges without this argument for the messages of devices)");
        }
    }

    /** Empty if there is no such link. */
    public Map<String, Long> remove(Predicate<Binding> isRemoved) {
        Map<String, Long> change = new HashMap<>();
        links.stream()
                .filter(isRemoved)
                .forEach(link -> change.putAll(Map.of(bookmarkOf(link), ABSENT, PENDING, FOR_ALL)));
        return change;
    }

    /** Exchanges keep it as their alternate, because it may be declared again. */
    public Map<String, Long> delete(String name) {
        Map<String, Long> change = new HashMap<>(remove(link -> endsWith(name, link)));
        change.putAll(
                Map.of(bookmarkOf(name), ABSENT, PENDING, change.isEmpty() && isListed(name) ? FOR_LISTED : FOR_ALL));
        return change;
    }

    /** Whether the deletion of an exchange removes a binding. */
    public static boolean endsWith(String exchange, Binding binding) {
        return binding.source().equals(exchange) || (exchange.equals(binding.destination()) && !binding.isAlternate());
    }

    /** The change after which publishers count on the new links, because all queues follow them. */
    public Map<String, Long> settle() {
        Map<String, Long> change = new HashMap<>(Map.of(PENDING, ABSENT));
        below(LINK).forEach((text, state) -> {
            if (state == NEW_LINK) {
                change.put(LINK + text, FOLLOWED_LINK);
            }
        });
        return change;
    }

    Topology with(Map<String, Long> change) {
        Map<String, Long> next = new HashMap<>(bookmarks);
        next.putAll(change);
        next.values().removeIf(value -> value < 0);
        return new Topology(next);
    }
}
