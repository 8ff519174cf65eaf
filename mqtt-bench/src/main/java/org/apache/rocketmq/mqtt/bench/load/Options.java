// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;

/** The arguments of one scenario: {@code --name value} or a bare {@code --flag}. The file scenarios.txt declares them. */
public final class Options {
    private static final String FLAG = "flag";

    /** The command line cannot be understood. The message names the argument and what was expected. */
    public static final class UsageException extends Exception {
        public UsageException(String message) {
            super(message);
        }
    }

    private record Option(String values, String preset, String help) {
        boolean allows(String value) {
            return values.equals("text")
                    || (values.contains("..")
                            ? isInRange(value)
                            : List.of(values.split("\\|", -1)).contains(value));
        }

        private boolean isInRange(String value) {
            String[] range = values.split("\\.\\.", -1);
            return value.matches("\\d{1,10}")
                    && Long.parseLong(value) >= Long.parseLong(range[0])
                    && Long.parseLong(value) <= Long.parseLong(range[1]);
        }
    }

    private final Map<String, Option> known = new LinkedHashMap<>();
    private final Map<String, String> given = new LinkedHashMap<>();

    private Options(List<String> lines, String heading) {
        for (String line : lines.subList(lines.indexOf(heading) + 1, lines.size())) {
            if (line.isEmpty()) {
                return;
            }
            String[] words = line.split(" +", 4);
            if (words[0].equals("use")) {
                for (String group : line.substring(4).split(" ", -1)) {
                    known.putAll(new Options(lines, "group " + group).known);
                }
            } else {
                known.put(words[0], new Option(words[1], words[2].equals("-") ? "" : words[2], words[3]));
            }
        }
    }

    /** All scenarios, by name, with what they do. */
    public static Map<String, String> scenarios() {
        Map<String, String> scenarios = new LinkedHashMap<>();
        for (String line : lines()) {
            if (line.startsWith("scenario ")) {
                String[] nameAndPurpose = line.substring("scenario ".length()).split(": ", 2);
                scenarios.put(nameAndPurpose[0], nameAndPurpose[1]);
            }
        }
        return scenarios;
    }

    public static Options of(String scenario) {
        Options options =
                new Options(lines(), "scenario " + scenario + ": " + scenarios().get(scenario));
        options.known.put("json", new Option(FLAG, "", "one JSON object in place of tables"));
        return options;
    }

    private static List<String> lines() {
        try (InputStream in = Objects.requireNonNull(Options.class.getResourceAsStream("scenarios.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @throws UsageException if a name is unknown, or its value is missing or not allowed */
    public Options parse(List<String> args) throws UsageException {
        for (int i = 0; i < args.size(); i++) {
            String name = args.get(i).startsWith("--") ? args.get(i).substring(2) : "";
            Option option = known.get(name);
            if (option == null) {
                throw new UsageException(args.get(i) + ": unknown argument");
            }
            if (option.values.equals(FLAG)) {
                given.put(name, FLAG);
            } else if (++i == args.size()) {
                throw new UsageException("--" + name + ": no value");
            } else if (!option.allows(args.get(i))) {
                throw new UsageException("--" + name + ": " + args.get(i) + " (expected: " + option.values + ")");
            } else {
                given.put(name, args.get(i));
            }
        }
        return this;
    }

    public String get(String name) {
        return given.getOrDefault(name, Objects.requireNonNull(known.get(name), name).preset);
    }

    /** Whether the scenario has this argument. */
    public boolean has(String name) {
        return known.containsKey(name);
    }

    public boolean hasDefaultValue(String name) {
        return get(name).equals(Objects.requireNonNull(known.get(name)).preset);
    }

    /** The values of an argument that are separated by commas; none if it is empty. */
    public List<String> list(String name) {
        return get(name).isEmpty() ? List.of() : List.of(get(name).split(",", -1));
    }

    /** Pairs such as {@code a=1,b=2}; none if the scenario lacks this argument. */
    public Map<String, String> settings(String name) throws UsageException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String pair : has(name) ? list(name) : List.<String>of()) {
            String[] keyAndValue = pair.split("=", 2);
            if (keyAndValue.length < 2) {
                throw new UsageException("--" + name + ": " + pair + " (expected: key=value)");
            }
            settings.put(keyAndValue[0], keyAndValue[1]);
        }
        return settings;
    }

    public boolean on(String name) {
        return get(name).equals(FLAG);
    }

    public int number(String name) {
        return Integer.parseInt(get(name));
    }

    /** The values of an argument that are separated by commas; empty for "all". */
    public List<String> choices(String name, List<String> allowed) throws UsageException {
        List<String> values =
                get(name).equals("all") ? List.of() : List.of(get(name).split(",", -1));
        if (!allowed.containsAll(values)) {
            throw new UsageException(
                    "--" + name + ": " + get(name) + " (expected: all, or some of " + String.join(",", allowed) + ")");
        }
        return values;
    }

    /** The absolute path of a folder that exists. */
    public Path folder(String name) throws UsageException {
        Path folder = Path.of(get(name));
        if (get(name).isEmpty() || !Files.isDirectory(folder)) {
            throw new UsageException("--" + name + ": " + folder + " (expected: a folder)");
        }
        return folder.toAbsolutePath();
    }

    /** Like {@link #folder}, for an argument that may be left out. */
    public Optional<Path> givenFolder(String name) throws UsageException {
        return get(name).isEmpty() ? Optional.empty() : Optional.of(folder(name));
    }

    /** A time given in seconds. */
    public long nanos(String name) {
        return TimeUnit.SECONDS.toNanos(number(name));
    }

    /** The given seed, or a random one. */
    public int seed() {
        return get("seed").isEmpty() ? ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE) : number("seed");
    }

    public int subscribeQos() {
        return number(get("qos-sub").isEmpty() ? "qos" : "qos-sub");
    }

    public MqttServers servers() throws UsageException, SSLException {
        return servers(get("port"), has("over") ? Transport.of(get("over")) : Transport.TCP);
    }

    /** @param ports separated by commas */
    public MqttServers servers(String ports, Transport transport) throws UsageException {
        List<InetSocketAddress> nodes = new ArrayList<>();
        ports(ports).forEach(port -> nodes.add(new InetSocketAddress(get("host"), port)));
        MqttServers.Login login = new MqttServers.Login(get("user"), get("password"), get("secret-key"));
        boolean mqtt5 = known.containsKey("mqtt") && get("mqtt").equals("5");
        return new MqttServers(nodes, login, transport, MqttServers.TIMEOUT_MILLIS, number("loops"), mqtt5);
    }

    /** @param ports separated by commas */
    public static List<Integer> ports(String ports) throws UsageException {
        List<Integer> numbers = new ArrayList<>();
        for (String port : ports.split(",", -1)) {
            if (!new Option("1..65535", "", "").allows(port)) {
                throw new UsageException("--port: " + port + " (expected: 1..65535)");
            }
            numbers.add(Integer.parseInt(port));
        }
        return numbers;
    }

    public String topicPrefix(String scenario) {
        return newPrefix(get("first") + "/" + scenario);
    }

    /** A prefix of topics that no other run uses. */
    public static String newPrefix(String begin) {
        return begin + "/" + newName();
    }

    /** The given name, or one that no other run uses. */
    String fleetName() {
        return get("name").isEmpty() ? newName() : get("name");
    }

    private static String newName() {
        return Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    }

    public String help() {
        StringBuilder help = new StringBuilder();
        known.forEach((name, option) -> {
            String preset = option.preset.isEmpty() ? "" : " (" + option.preset + ")";
            help.append(String.format("  --%-16s %s%s%n", name, option.help, preset));
        });
        return help.toString();
    }

    /** What was given, for the first line of the report. Secrets are left out. */
    public String given() {
        StringBuilder line = new StringBuilder();
        given.forEach((name, value) -> {
            boolean secret = name.equals("password") || name.equals("secret-key");
            line.append(" --").append(name).append(value.equals(FLAG) ? "" : secret ? " ..." : " " + value);
        });
        return line.toString();
    }
}
