// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.cs.TlsSettings;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;

/**
 * The allowed values of a key.
 *
 * @param expectation describes them, with their unit, after "expected:" in messages and in docs/reference/configuration.md
 * @param parser reads a text without blanks at its ends; empty if the value is not allowed
 * @param plain translates another spelling with one meaning, such as {@code 10s} or {@code yes}, for the parser
 */
record Syntax<T>(String expectation, Function<String, Optional<T>> parser, UnaryOperator<String> plain) {

    private static final String PATH = "a path";
    private static final String PATH_OR_NONE = "a path, or empty";
    private static final Pattern TOPIC = Pattern.compile("[%|a-zA-Z0-9_-]{1,127}");
    private static final Pattern NODE_NAME = Pattern.compile("[a-zA-Z0-9._-]{0,100}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}");

    Syntax(String expectation, Function<String, Optional<T>> parser) {
        this(expectation, parser, UnaryOperator.identity());
    }

    Optional<T> parse(String text) {
        return parser.apply(plain.apply(text));
    }

    boolean isForPaths() {
        return expectation.equals(PATH) || expectation.equals(PATH_OR_NONE);
    }

    private static Syntax<String> texts(String expectation, Predicate<String> isAllowed) {
        return new Syntax<>(expectation, text -> Optional.of(text).filter(isAllowed));
    }

    static Syntax<Integer> number(int least, int most) {
        return number(least, most, "", Math::toIntExact);
    }

    static Syntax<Integer> number(int least, int most, String unit) {
        return number(least, most, unit, Math::toIntExact);
    }

    static Syntax<Duration> millis(int least, int most) {
        return number(least, most, "ms", Duration::ofMillis);
    }

    static Syntax<Duration> seconds(int least, int most) {
        return number(least, most, "s", Duration::ofSeconds);
    }

    private static <T> Syntax<T> number(int least, int most, String unit, Function<Long, T> type) {
        return new Syntax<>(
                least + ".." + most + (unit.isEmpty() ? "" : " " + unit),
                text -> parseNumber(text).filter(n -> n >= least && n <= most).map(type),
                text -> Units.convert(text, unit));
    }

    /** A port to listen on; empty for {@code off}. */
    static Syntax<OptionalInt> portOrOff() {
        Syntax<Integer> port = number(0, 65_535);
        return new Syntax<>(
                port.expectation() + ", or off",
                text -> text.equalsIgnoreCase("off")
                        ? Optional.of(OptionalInt.empty())
                        : port.parse(text).map(OptionalInt::of),
                text -> text.matches("(?i)no|false") ? "off" : text);
    }

    /** {@link ListenerSettings} checks each listener. */
    static Syntax<String> listeners() {
        return texts(
                "name=tcp|tls|ws|wss|quic|amqp|amqps://host:port[?option=value], more of them separated by commas; or empty",
                text -> !Spelling.isDecorated(text));
    }

    static Syntax<String> webSocketPath() {
        return texts("a path that begins with /, or *", text -> text.matches("/[A-Za-z0-9._~/-]*|\\*"));
    }

    static Syntax<List<String>> someOf(List<String> words) {
        return new Syntax<>(
                "some of " + String.join(", ", words),
                text -> Optional.of(split(text, ",").stream()
                                .map(word -> spelledAs(words, word))
                                .toList())
                        .filter(list -> !list.isEmpty()
                                && words.containsAll(list)
                                && list.stream().distinct().count() == list.size()));
    }

    static Syntax<List<Network>> networks() {
        return new Syntax<>(
                "addresses, or networks such as 10.0.0.0/8, separated by commas; or empty",
                text -> networks(split(text, ",")));
    }

    private static Optional<List<Network>> networks(List<String> texts) {
        try {
            return Optional.of(texts.stream().map(Network::parse).toList());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    static Syntax<Long> bytes(long least) {
        return new Syntax<>(
                "0 (automatic) or at least " + least + " bytes",
                text -> parseNumber(text).filter(n -> n == 0 || n >= least),
                text -> Units.convert(text, "bytes"));
    }

    static Syntax<Boolean> flag() {
        return new Syntax<>(
                "true or false",
                text -> Optional.of(text)
                        .filter(Set.of("true", "false")::contains)
                        .map(Boolean::valueOf),
                Syntax::plainFlag);
    }

    private static String plainFlag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> "true";
            case "false", "no", "off", "0" -> "false";
            default -> text;
        };
    }

    static Syntax<String> oneOf(String... words) {
        List<String> allowed = List.of(words);
        return new Syntax<>(
                String.join(" or ", allowed),
                text -> Optional.of(spelledAs(allowed, text)).filter(allowed::contains));
    }

    /** The format to which an upgrade can go back, or its release. */
    static Syntax<String> format() {
        Syntax<String> words = oneOf("none", "6", "2.2.0");
        return new Syntax<>("none, 6 or 2.2.0; for an older format, see docs/operation/upgrade.md", words::parse);
    }

    /** The equal word if case is ignored, or else the text itself. */
    static String spelledAs(Collection<String> words, String text) {
        return words.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
    }

    static Syntax<String> anyText() {
        return texts("any text", text -> true);
    }

    static Syntax<String> text() {
        return texts("a text that is not empty", text -> !text.isEmpty());
    }

    static Syntax<String> longTextOrNone(int least) {
        return texts("at least " + least + " characters", text -> text.isEmpty() || text.length() >= least);
    }

    static Syntax<String> nothing() {
        return texts("not set", text -> text.isEmpty() || plainFlag(text).equals("false"));
    }

    static Syntax<String> host() {
        return texts(
                "a host name or an address, without a port",
                text -> !text.isEmpty()
                        && text.chars().noneMatch(c -> c == '/' || c == '"' || c == '\'' || Blanks.is((char) c)));
    }

    static Syntax<String> hostOrNone() {
        return texts(
                host().expectation() + "; or empty",
                text -> text.isEmpty() || host().parse(text).isPresent());
    }

    static Syntax<String> topic() {
        return texts("a RocketMQ topic name: letters, digits, %, |, _ or -; at most 127", Syntax::isTopic);
    }

    static Syntax<Set<String>> topics() {
        return new Syntax<>(
                "RocketMQ topic names separated by commas, or empty",
                text -> Optional.of(split(text, ","))
                        .filter(list -> list.stream().allMatch(Syntax::isTopic))
                        .map(Set::copyOf));
    }

    static Syntax<Set<String>> topicPatterns() {
        return new Syntax<>(
                "RocketMQ topic names, which may end with *, separated by commas; or empty",
                text -> Optional.of(split(text, ","))
                        .filter(list -> list.stream().allMatch(name -> isTopic(name.replaceFirst("\\*$", "_"))))
                        .map(Set::copyOf));
    }

    static Syntax<BrokerChoice> deviceLevels() {
        return new Syntax<>(
                "1..99, and first levels with their own number after a colon, separated by commas",
                text -> Optional.of(split(text, ","))
                        .filter(list -> !list.isEmpty())
                        .flatMap(BrokerChoice::byDevice));
    }

    static Syntax<List<String>> ciphers() {
        Syntax<List<String>> names =
                someOf(Stream.concat(TlsSettings.CIPHERS.stream(), TlsSettings.CBC_CIPHERS.stream())
                        .toList());
        return new Syntax<>(
                "default or some of its suites, and CBC suites of docs/guides/tls.md, each once, separated by commas",
                text -> names.parse(text.replaceFirst("(?i)\\bdefault\\b", String.join(",", TlsSettings.CIPHERS))));
    }

    static Syntax<List<String>> addresses() {
        return new Syntax<>(
                "host:port, more of them separated by ; or ,",
                text -> Optional.of(split(text.replace(',', ';'), ";"))
                        .filter(list -> !list.isEmpty() && list.stream().allMatch(Syntax::isAddress)));
    }

    static Syntax<String> addressOrNone() {
        return texts("host:port, or empty", text -> text.isEmpty() || isAddress(text));
    }

    /** {@code host:port} or {@code host}, but not an address such as {@code 0.0.0.0}; may be empty. */
    static Syntax<HostAndPort> hostAndPortOrNone() {
        return new Syntax<>("host:port or host, as others reach it; or empty", HostAndPort::parse);
    }

    static Syntax<List<String>> addressesOrNone() {
        return new Syntax<>(
                "host:port, more of them separated by , or ;, each once; or empty",
                text -> Optional.of(split(text.replace(';', ','), ","))
                        .filter(list -> list.stream().allMatch(Syntax::isAddress)
                                && list.stream().distinct().count() == list.size()));
    }

    /** Reads each entry as {@code host:port}, in lower case. */
    static Syntax<List<String>> hostsOrNone(int defaultPort) {
        return new Syntax<>("host or host:port, more of them separated by commas, each once; or empty", text -> {
            List<String> entries = split(text.replace(';', ',').toLowerCase(Locale.ROOT), ",");
            List<String> addresses = entries.stream()
                    .flatMap(entry -> HostAndPort.parse(entry).stream())
                    .filter(entry -> !entry.host().isEmpty())
                    .map(entry -> entry.host() + ":" + (entry.port() > 0 ? entry.port() : defaultPort))
                    .distinct()
                    .toList();
            return Optional.of(addresses).filter(all -> all.size() == entries.size());
        });
    }

    static Syntax<List<List<String>>> partitionsOrNone(int most) {
        return new Syntax<>(
                "at most " + most
                        + " groups separated by ;, each with host:port of its members separated by , and each once; or empty",
                text -> Optional.of(split(text, ";").stream()
                                .map(partition -> split(partition, ","))
                                .toList())
                        .filter(partitions -> partitions.size() <= most
                                && partitions.stream().noneMatch(List::isEmpty)
                                && addressesOrNone().parse(text).isPresent()));
    }

    static Syntax<String> nodeName() {
        return texts("letters, digits, . _ or -, at most 100; or empty", NODE_NAME.asMatchPredicate());
    }

    static Syntax<String> path() {
        return texts(PATH, text -> !text.isEmpty() && isPath(text));
    }

    static Syntax<String> pathOrNone() {
        return texts(PATH_OR_NONE, Syntax::isPath);
    }

    static Syntax<String> className() {
        return texts(
                "the full name of a class, or empty",
                text -> split(text, ".").stream().allMatch(Syntax::isIdentifier));
    }

    /** The parts without blanks at their ends; an empty text has none. The last part may end with a separator. */
    static List<String> split(String text, String separator) {
        String whole = Blanks.strip(text);
        String parts = whole.endsWith(separator) && whole.length() > separator.length()
                ? whole.substring(0, whole.length() - separator.length())
                : whole;
        return parts.isEmpty()
                ? List.of()
                : Arrays.stream(parts.split(Pattern.quote(separator), -1))
                        .map(Blanks::strip)
                        .toList();
    }

    private static boolean isTopic(String text) {
        return TOPIC.matcher(text).matches();
    }

    private static boolean isIdentifier(String text) {
        return !text.isEmpty()
                && Character.isJavaIdentifierStart(text.charAt(0))
                && text.chars().allMatch(Character::isJavaIdentifierPart);
    }

    private static boolean isAddress(String text) {
        int colon = text.lastIndexOf(':');
        return colon > 0
                && text.chars().noneMatch(c -> Blanks.is((char) c))
                && parseNumber(text.substring(colon + 1))
                        .filter(port -> port >= 1 && port <= 65_535)
                        .isPresent();
    }

    private static boolean isPath(String text) {
        try {
            var _ = Path.of(text);
            return true;
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static Optional<Long> parseNumber(String text) {
        return NUMBER.matcher(text).matches() ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }
}
