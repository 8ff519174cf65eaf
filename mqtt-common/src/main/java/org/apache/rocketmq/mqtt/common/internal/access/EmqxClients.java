// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Network;

/**
 * The clients to which a rule of EMQX applies. What no rules can express is an {@link IllegalArgumentException}.
 *
 * @param alternatives each is the conditions of one rule, by their keys
 */
public record EmqxClients(List<Map<String, String>> alternatives) {

    public static final EmqxClients ALL = new EmqxClients(List.of(Map.of()));
    public static final EmqxClients NONE = new EmqxClients(List.of());

    private static final int MAX_ALTERNATIVES = 10_000;
    private static final String LITERAL = "(?:[^\\\\^$.|?*+()\\[\\]{}]|\\\\[^\\w*|])*+";
    private static final Pattern SIMPLE = Pattern.compile("\\^(?<before>" + LITERAL + ")(?:\\((?:\\?:)?(?<choice>"
            + LITERAL + "(?:\\|" + LITERAL + ")*+)\\)(?<after>" + LITERAL + "))?(?<end>\\$|\\.\\*\\$?|)");

    /** @param key {@code user} or {@code client} */
    public static EmqxClients named(String key, String name) {
        return of(key, RuleText.exactName(name));
    }

    /** Prefers names and prefixes, because the gateway has an index for them. */
    public static EmqxClients matching(String key, String expression) {
        Matcher parts = SIMPLE.matcher(expression);
        if (!parts.matches() || (parts.group("before").isEmpty() && parts.group("choice") == null)) {
            return of(key + "~", RuleText.expression(expression));
        }
        EmqxClients all = NONE;
        for (String choice : Objects.toString(parts.group("choice"), "").split("\\|", -1)) {
            String text = parts.group("before") + choice + Objects.toString(parts.group("after"), "");
            String name = RuleText.exactName(text.replaceAll("\\\\(.)", "$1"));
            all = all.or(of(key, parts.group("end").equals("$") ? name : name + "*"));
        }
        return all;
    }

    /** EMQX ignores the bits after the prefix of a network. */
    public static EmqxClients from(String network) {
        int slash = network.indexOf('/');
        if (slash < 0) {
            return of("address", Network.parse(network).address().getHostAddress());
        }
        byte[] bytes = Network.parse(network.substring(0, slash)).address().getAddress();
        try {
            int length = Integer.parseInt(network.substring(slash + 1));
            for (int bit = Math.max(0, length); bit < bytes.length * Byte.SIZE; bit++) {
                bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
            }
            return of("address", new Network(InetAddress.getByAddress(bytes), length).toString());
        } catch (UnknownHostException | NumberFormatException e) {
            throw new IllegalArgumentException(network + " (expected: a network such as 10.0.0.0/8)", e);
        }
    }

    private static EmqxClients of(String key, String value) {
        return new EmqxClients(List.of(Map.of(key, value)));
    }

    public EmqxClients or(EmqxClients other) {
        return new EmqxClients(Stream.concat(alternatives.stream(), other.alternatives.stream())
                .toList());
    }

    public EmqxClients and(EmqxClients other) {
        if ((long) alternatives.size() * other.alternatives.size() > MAX_ALTERNATIVES) {
            throw new IllegalArgumentException("too many combinations (expected: at most " + MAX_ALTERNATIVES + ")");
        }
        List<Map<String, String>> all = new ArrayList<>();
        for (Map<String, String> one : alternatives) {
            for (Map<String, String> two : other.alternatives) {
                Map<String, String> both = new LinkedHashMap<>(one);
                both.putAll(two);
                if (!both.entrySet().containsAll(one.entrySet())) {
                    throw new IllegalArgumentException(one + " and " + two + " (expected: one condition of each kind)");
                }
                all.add(both);
            }
        }
        return new EmqxClients(all);
    }

    List<String> conditions() {
        return alternatives.stream().map(EmqxClients::textOf).toList();
    }

    private static String textOf(Map<String, String> conditions) {
        return conditions.entrySet().stream()
                .map(each -> RuleText.condition(each.getKey(), each.getValue()))
                .collect(Collectors.joining());
    }
}
