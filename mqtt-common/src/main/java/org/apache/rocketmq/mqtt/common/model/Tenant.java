// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A team with its own names. Its clients use <i>local</i> names, such as {@code demo/1}. The gateway <i>qualifies</i> each at the
 * entrance, as {@code $tenant:acme/demo/1}, so that everything behind it keeps tenants apart without knowing of them. The names of
 * the default tenant stay as they are.
 *
 * <p>A qualified name begins with {@code $}, so no wildcard of the default tenant matches it [MQTT-4.7.2-1]. A local name that
 * begins with {@code $} gets no slash, as in {@code $tenant:acme$SYS/x}. So the tenant's own {@code #} does not match it either.
 *
 * @param name also its namespace in RocketMQ; empty for the default tenant
 */
public record Tenant(String name) {
    /** Begins a qualified name. No local name may contain it. */
    public static final String MARK = "$tenant:";

    private static final String DEFAULT_NAME = "default";
    private static final int LONGEST_NAME = 32;

    /** Stand for names that {@link #admit} cannot qualify. They belong to no tenant, so no check mistakes them for valid. */
    private static final String FOREIGN = MARK;

    private static final String TOO_LONG = MARK + "...";

    private static final Pattern QUALIFIER = Pattern.compile("\\$tenant:[a-z][a-z0-9_-]*(?:/|(?=\\$))");

    public static final Tenant DEFAULT = new Tenant("");

    /** Prefixes that say what to do with a topic or filter. They have one more level, and stay in front of the tenant. */
    private static final Pattern PREFIX_OF_FILTER =
            Pattern.compile("\\$(?:queue|(?:share|oshare|stream|s|sp)/[^/]*)/(?=.)", Pattern.DOTALL);

    private static final Pattern PREFIX_OF_TOPIC = Pattern.compile("\\$delayed/[^/]*/(?=.)", Pattern.DOTALL);

    /** @throws IllegalArgumentException if the name is not empty, and {@link #fault} reports a fault */
    public Tenant {
        MqttText.require("tenant", name.isEmpty() ? null : fault(name));
    }

    /** Why no tenant can have this name; null if one can. */
    public static @Nullable String fault(String name) {
        if (name.equals(DEFAULT_NAME)) {
            return "default (expected: another name, because this one stands for the clients without a tenant)";
        }
        return !name.isEmpty() && endOfLetters(name, 0) == name.length()
                ? null
                : "not a name (expected: 1 to 32 small letters, digits, - and _, beginning with a letter)";
    }

    /** Why an entrance must refuse a topic, filter, client ID or other name; null if it can be qualified. */
    public static @Nullable String faultOfLocal(String local) {
        return local.contains(MARK) ? MARK + " is for gateways (expected: a name without it)" : null;
    }

    /** Why a topic is neither one of the default tenant nor a result of {@link #qualify}; null if it is. */
    public static @Nullable String faultOfQualified(TopicName topic) {
        return faultOfQualified(PREFIX_OF_TOPIC, topic.value());
    }

    public static @Nullable String faultOfQualified(TopicFilter filter) {
        return faultOfQualified(PREFIX_OF_FILTER, filter.value());
    }

    private static @Nullable String faultOfQualified(Pattern prefixes, String name) {
        if (!name.contains(MARK)) {
            return null;
        } else if (name.equals(TOO_LONG)) {
            return "too long (expected: fewer bytes)";
        }
        String local = local(name);
        boolean isQualified = !local.isEmpty()
                && !local.contains(MARK)
                && of(name).qualifyBehind(prefixes, local).equals(name);
        return isQualified ? null : faultOfLocal(name);
    }

    /** The tenant of any name inside the gateway, also behind a prefix such as that of a shared group. */
    public static Tenant of(String qualified) {
        int mark = qualified.indexOf(MARK);
        int end = endOfName(qualified, mark);
        return end < 0 ? DEFAULT : new Tenant(qualified.substring(mark + MARK.length(), end));
    }

    public static Tenant of(TopicName topic) {
        return of(topic.value());
    }

    public static Tenant of(TopicFilter filter) {
        return of(filter.value());
    }

    public static Tenant of(ClientId client) {
        return of(client.value());
    }

    /** The name as the clients of its tenant know it. */
    public static String local(String qualified) {
        int mark = qualified.indexOf(MARK);
        int end = endOfName(qualified, mark);
        return end < 0
                ? qualified
                : qualified.substring(0, mark) + qualified.substring(qualified.charAt(end) == '/' ? end + 1 : end);
    }

    public static TopicName local(TopicName topic) {
        return topic.value().contains(MARK) ? new TopicName(local(topic.value())) : topic;
    }

    public static TopicFilter local(TopicFilter filter) {
        return filter.value().contains(MARK) ? new TopicFilter(local(filter.value())) : filter;
    }

    public static ClientId local(ClientId client) {
        return client.value().contains(MARK) ? new ClientId(local(client.value())) : client;
    }

    /** A text for clients, such as a reason, with local names. */
    public static String localIn(String text) {
        return text.contains(MARK) ? QUALIFIER.matcher(text).replaceAll("") : text;
    }

    /** Whether the local name starts with a prefix that begins with {@code $}. Allocates no memory. */
    public static boolean localStartsWith(String qualified, String prefix) {
        return qualified.startsWith(prefix, qualified.startsWith(MARK) ? endOfName(qualified, 0) : 0);
    }

    /** The index after the tenant's name; -1 if there is none. Names from before the first tenant can contain any text. */
    private static int endOfName(String text, int mark) {
        if (mark < 0) {
            return -1;
        }
        int from = mark + MARK.length();
        int end = endOfLetters(text, from);
        boolean isEnded = end > from && (text.startsWith("/", end) || text.startsWith("$", end));
        boolean isDefault = end - from == DEFAULT_NAME.length() && text.startsWith(DEFAULT_NAME, from);
        return isEnded && !isDefault ? end : -1;
    }

    /** The index after the longest name that begins at an index. It runs for each delivery, so it uses no pattern. */
    private static int endOfLetters(String text, int from) {
        int end = from;
        while (end < Math.min(text.length(), from + LONGEST_NAME) && isLetter(text.charAt(end), end == from)) {
            end++;
        }
        return end;
    }

    private static boolean isLetter(char c, boolean isFirst) {
        return (c >= 'a' && c <= 'z') || (!isFirst && ((c >= '0' && c <= '9') || c == '-' || c == '_'));
    }

    public boolean isDefault() {
        return name.isEmpty();
    }

    /** Each qualified name of this tenant continues after this text with {@code /} or {@code $}. Empty for the default tenant. */
    public String prefix() {
        return isDefault() ? "" : MARK + name;
    }

    /** For a name without prefixes, such as that of a user. The caller has checked {@link #faultOfLocal}. */
    public String qualify(String local) {
        return isDefault() ? local : MARK + name + (local.startsWith("$") ? "" : "/") + local;
    }

    /** @throws IllegalArgumentException if the result is too long */
    public TopicName qualify(TopicName local) {
        return isDefault() ? local : new TopicName(qualifyBehind(PREFIX_OF_TOPIC, local.value()));
    }

    /** @throws IllegalArgumentException if the result is too long */
    public TopicFilter qualify(TopicFilter local) {
        return isDefault() ? local : new TopicFilter(qualifyBehind(PREFIX_OF_FILTER, local.value()));
    }

    /**
     * Also for the ID of a shared group, {@code $share/NAME/FILTER}.
     *
     * @throws IllegalArgumentException if the result is too long
     */
    public ClientId qualify(ClientId local) {
        String id = local.value();
        return isDefault()
                ? local
                : new ClientId(id.startsWith(TopicFilter.SHARED) ? qualifyBehind(PREFIX_OF_FILTER, id) : qualify(id));
    }

    /**
     * Qualifies a topic as a client has sent it. If that is not possible, the result has a {@linkplain #faultOfQualified
     * fault}, so the request is refused in its turn, like those with other unsupported topics.
     */
    public TopicName admit(TopicName sent) {
        String name = admit(PREFIX_OF_TOPIC, sent.value());
        return name.equals(sent.value()) ? sent : new TopicName(name);
    }

    public TopicFilter admit(TopicFilter sent) {
        String name = admit(PREFIX_OF_FILTER, sent.value());
        return name.equals(sent.value()) ? sent : new TopicFilter(name);
    }

    private String admit(Pattern prefixes, String sent) {
        if (sent.contains(MARK)) {
            return FOREIGN;
        } else if (isDefault()) {
            return sent;
        }
        String name = qualifyBehind(prefixes, sent);
        return name.length() > MqttText.MAX_BYTES / 3 && MqttText.fault(name) != null ? TOO_LONG : name;
    }

    private String qualifyBehind(Pattern prefixes, String local) {
        int end = 0;
        if (local.charAt(0) == '$') {
            Matcher prefix = prefixes.matcher(local);
            end = prefix.lookingAt() ? prefix.end() : 0;
        }
        return local.substring(0, end) + qualify(local.substring(end));
    }

    @Override
    public String toString() {
        return isDefault() ? DEFAULT_NAME : name;
    }
}
