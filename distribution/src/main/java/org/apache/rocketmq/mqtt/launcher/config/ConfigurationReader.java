// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.EncodingException;

/** Reads the configuration files and the environment. It collects all faults, so that one start reports all. */
public final class ConfigurationReader {

    static final Set<String> SCRIPT_VARIABLES = Stream.concat(
                    Trial.VARIABLES.stream(),
                    Stream.of(
                            ConfigurationFolder.INSTALLATION,
                            "MQTT_HOME",
                            "MQTT_JAVA_OPTS",
                            "MQTT_META_JAVA_OPTS",
                            "MQTT_FRONT_JAVA_OPTS",
                            "MQTT_START_TIMEOUT",
                            "MQTT_STOP_TIMEOUT",
                            "MQTT_EMBEDDED_JAVA_OPTS",
                            "MQTT_EMBEDDED_BROKER_PORT"))
            .collect(Collectors.toUnmodifiableSet());

    /**
     * Kubernetes sets such variables in each container for the services of the namespace. For example, the service
     * {@code mqtt-exporter} causes {@code MQTT_EXPORTER_PORT}, which is also the variable of a key.
     */
    private static final Pattern SERVICE_NAME = Pattern.compile(
            "MQTT_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://\\S+:\\d+");

    /** Keys that protect something only if they are set. An empty value may be a mistake. */
    static final Set<Key<?>> PROTECTIONS = Set.of(
            AdminKeys.TOKEN,
            AclKeys.FILE,
            AclKeys.CLASS,
            AclKeys.CLOSED_TOPICS,
            AuthKeys.JWT_ISSUER,
            AuthKeys.JWT_CLIENT_CLAIM,
            ListenerKeys.TLS_CLIENT_CA,
            ListenerKeys.TLS_CRL,
            ListenerKeys.PROXY_FROM);

    private final Path home;
    private final Set<String> skipped;
    private final List<String> faults = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final Map<Key<?>, String> texts = new HashMap<>();
    private final Map<Key<?>, Origin> origins = new HashMap<>();
    private final List<Path> secretFiles = new ArrayList<>();

    private boolean hasPredecessorKeys;

    private ConfigurationReader(Path home, Set<String> skipped) {
        this.home = home;
        this.skipped = skipped;
    }

    /** For a caller that uses no paths of the configuration. */
    static Configuration read(Path directory, Map<String, String> environment) {
        return read(directory, directory, environment);
    }

    /**
     * The environment overrides the files, which may be missing.
     *
     * @param home base of relative paths
     * @throws ConfigurationException with all faults
     */
    static Configuration read(Path directory, Path home, Map<String, String> environment) {
        return readWithout(Set.of(), directory, home, environment);
    }

    /** Like {@link #read(Path, Path, Map)}, but ignores the lines and variables that set a skipped key. */
    static Configuration readWithout(Set<String> skipped, Path directory, Path home, Map<String, String> environment) {
        if (ConfigurationFolder.isUnusable(directory)) {
            throw new ConfigurationException(directory + ": cannot be read (expected: a folder that the user "
                    + System.getProperty("user.name") + " can open)");
        }
        ConfigurationReader reader = new ConfigurationReader(home, skipped);
        for (ConfigFile file : ConfigFile.values()) {
            reader.readFile(file, directory.resolve(file.fileName()));
        }
        Map<Key<?>, Origin> inFiles = Map.copyOf(reader.origins);
        reader.readEnvironment(environment);
        if (Trial.isOn(environment)) {
            reader.warnings.addAll(new Trial(directory, reader.texts, reader.origins).apply(environment, inFiles));
        }
        if (reader.hasPredecessorKeys && !reader.texts.containsKey(ListenerKeys.MQTT_WS_PORT)) {
            reader.warnings.add("mqttWsPort: off; these files are from rocketmq-mqtt, which always listens for "
                    + "WebSocket on 8888 (expected: mqttWsPort=8888 if clients use it)");
        }
        if (!reader.faults.isEmpty()) {
            reader.faults.addAll(reader.doubts); // a possible cause
            throw new ConfigurationException(reader.faults);
        }
        reader.warnings.addAll(reader.doubts);
        return new Configuration(reader.texts, reader.origins, reader.secretFiles, reader.warnings, reader.doubts);
    }

    private void readFile(ConfigFile file, Path path) {
        if (!ConfigurationFolder.isPresent(path)) {
            return;
        }
        Optional<String> expected = FileCheck.expected(path);
        if (expected.isPresent()) {
            faults.add(path + ": cannot be read (expected: " + expected.get() + ")");
            return;
        }
        PropertyText properties;
        try {
            properties = PropertyText.read(path, name -> Keys.find(name).isPresent());
        } catch (IOException | EncodingException e) {
            faults.add(path + ": not readable as UTF-8 properties: " + e.getMessage());
            return;
        }
        properties.faults().forEach(fault -> faults.add(path + ": " + fault));
        Map<String, Integer> lines = new HashMap<>();
        for (PropertyText.Entry entry : properties.entries()) {
            Integer earlier = lines.putIfAbsent(entry.name(), entry.line());
            if (earlier == null) {
                accept(file, path, entry);
            } else {
                faults.add(path + ":" + entry.line() + ": " + entry.name() + ": given twice, in lines " + earlier
                        + " and " + entry.line() + " (expected: once)");
            }
        }
    }

    private void accept(ConfigFile file, Path path, PropertyText.Entry entry) {
        String name = entry.name();
        String value = Blanks.strip(entry.value());
        String where = path + ":" + entry.line() + ": " + name;
        Optional<Key<?>> key = Keys.find(name);
        if (skipped.contains(name)) {
            return;
        }
        if (key.isEmpty()) {
            faults.add(where + ": unknown key" + suggestion(name, file));
        } else if (key.get().file() != file && key.get().hasEffect()) {
            faults.add(where + ": belongs in " + key.get().file().fileName());
        } else {
            if (key.get().support() == Key.Support.SECRET && !Spelling.isEmpty(value) && !secretFiles.contains(path)) {
                secretFiles.add(path);
            }
            if (Spelling.isEmpty(value) && PROTECTIONS.contains(key.get())) {
                warnings.add(
                        where + ": empty, so it has no effect: " + key.get().description());
            }
            accept(key.get(), new Origin(Origin.Kind.FILE, entry.line()), where, value, Blanks.strip(entry.typed()));
        }
    }

    private void readEnvironment(Map<String, String> environment) {
        Map<String, Key<?>> byVariable = new HashMap<>();
        Keys.ALL.forEach(key -> byVariable.put(key.environmentName(), key));
        new TreeMap<>(environment).forEach((variable, text) -> {
            String value = Blanks.strip(text);
            Key<?> key = byVariable.get(variable);
            boolean isOfService = SERVICE_NAME.matcher(variable).matches()
                    || (variable.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
            if (Spelling.isEmpty(value) || isOfService) {
                return; // an empty variable, such as from ${ACL_FILE:-} in a compose file, is not set
            }
            if (key != null) {
                accept(key, Origin.of(Origin.Kind.ENVIRONMENT), Origin.ENVIRONMENT + ": " + variable, value, value);
            } else if (variable.startsWith("MQTT_") && !SCRIPT_VARIABLES.contains(variable)) {
                // Another program may use the variable, so it is not a fault.
                String near = Suggestions.key(variable.substring("MQTT_".length()))
                        .map(meant -> " (did you mean " + meant.environmentName() + "?)")
                        .orElse("");
                warnings.add(Origin.ENVIRONMENT + ": " + variable + ": no such key, ignored" + near);
            }
        });
    }

    /** @param typed the value before its escapes are replaced */
    private void accept(Key<?> key, Origin origin, String where, String value, String typed) {
        if (skipped.contains(key.name())) {
            return;
        }
        boolean isAsTyped = key.syntax().parse(value).isPresent() && !isDecoratedPath(key, origin, value, typed);
        String meant = isAsTyped ? value : Spelling.plain(value);
        hasPredecessorKeys |= PredecessorKeys.ALL.contains(key) && key.file() != ConfigFile.META && !meant.isEmpty();
        boolean isUsable = isAsTyped || key.syntax().parse(meant).isPresent();
        if (key.support() == Key.Support.UNSUPPORTED) {
            if (!isUsable) {
                faults.add(where + ": " + value + " (expected: not set): " + key.description());
            }
        } else if (key.support() == Key.Support.IGNORED) {
            warnings.add(where + ": has no effect: " + key.description());
        } else if (Spelling.isEmpty(meant) && key.syntax().parse("").isEmpty()) {
            warnings.add(where + ": empty, so the default applies: " + key.fallback());
        } else if (!isUsable) {
            faults.add(where + ": " + describeRefusal(key, value));
        } else if (!Spelling.isEmpty(meant)) { // an empty value is the default
            texts.put(key, key.syntax().plain().apply(meant));
            origins.put(key, origin);
            if (isAsTyped) {
                Spelling.doubts(typed).forEach(doubt -> doubts.add(where + ": " + doubt));
            }
        }
    }

    /**
     * Whether a path has quotes or a comment that are not part of it. If a folder has that literal name, it may hold
     * stored data of this gateway, and is used.
     */
    private boolean isDecoratedPath(Key<?> key, Origin origin, String value, String typed) {
        // A variable has no comments, and no way to escape a #.
        boolean isDecorated = origin.isVariable() ? Spelling.isQuoted(typed) : Spelling.isDecorated(typed);
        return key.syntax().isForPaths() && isDecorated && !Files.exists(home.resolve(value));
    }

    private static String describeRefusal(Key<?> key, String value) {
        String expected = " (expected: " + key.syntax().expectation() + ")";
        if (key.support() == Key.Support.SECRET) {
            return "(secret)" + expected;
        }
        return value
                + expected
                + Suggestions.value(key, Spelling.plain(value))
                        .map(word -> " (did you mean " + word + "?)")
                        .orElse("");
    }

    /** Reads the properties file of a plug-in. @throws ConfigurationException with all faults */
    public static Map<String, String> properties(Path file) {
        try {
            PropertyText text = PropertyText.read(file, name -> false);
            if (!text.faults().isEmpty()) {
                throw new ConfigurationException(
                        text.faults().stream().map(fault -> file + ": " + fault).toList());
            }
            Map<String, String> properties = new HashMap<>();
            text.entries().forEach(entry -> properties.put(entry.name(), entry.value()));
            return properties;
        } catch (IOException | EncodingException e) {
            throw new ConfigurationException(file + ": not readable as UTF-8 properties: " + e.getMessage());
        }
    }

    private static String suggestion(String name, ConfigFile file) {
        return Suggestions.key(name)
                .map(near -> " (did you mean " + near.name()
                        + (near.file() == file ? "" : ", in " + near.file().fileName()) + "?)")
                .orElse(" (expected: a key of docs/reference/configuration.md; otherwise delete the line)");
    }
}
