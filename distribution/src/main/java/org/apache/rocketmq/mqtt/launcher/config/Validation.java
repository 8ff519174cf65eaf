// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks how the values of several keys fit together, and whether files and addresses exist. It collects all faults, so
 * that one start reports all of them. One thread uses it, for one start.
 */
final class Validation {

    private final Configuration values;
    private final Path directory;
    /** Base of relative paths in the configuration. */
    private final Path home;

    private final List<String> faults = new ArrayList<>();
    private final List<String> warnings;
    private final Map<Key<?>, Replacement> replacements = new HashMap<>();

    /** What applies in place of a configured value. */
    record Replacement(String value, String reason) {}

    /** @throws ConfigurationException with all values that are not allowed */
    Validation(Path directory, Path home, Map<String, String> environment) {
        this.values = ConfigurationReader.read(directory, home, environment);
        this.directory = directory;
        this.home = home;
        this.warnings = new ArrayList<>(values.warnings());
        faults.addAll(ConfigurationFolder.hiddenFiles(directory, environment));
    }

    /** For values that the program itself sets, and that name no files. */
    Validation(Map<Key<?>, String> texts) {
        this.values = new Configuration(texts, Map.of(), List.of(), List.of(), List.of());
        this.directory = Path.of("");
        this.home = directory;
        this.warnings = new ArrayList<>();
    }

    Configuration values() {
        return values;
    }

    <T> T get(Key<T> key) {
        return values.get(key);
    }

    boolean isSet(Key<?> key) {
        return values.isSet(key);
    }

    Optional<String> find(Key<String> key) {
        return values.find(key);
    }

    /** Returns {@code used}, and notes for operators that it applies in place of the configured value. */
    <T> T instead(Key<?> key, T used, String reason) {
        replacements.put(key, new Replacement(String.valueOf(used), reason));
        return used;
    }

    /** The value of a key, but at most {@code most}. */
    int atMost(Key<Integer> key, int most, String reason) {
        return get(key) > most ? instead(key, most, reason) : get(key);
    }

    Optional<Replacement> replacement(Key<?> key) {
        return Optional.ofNullable(replacements.get(key));
    }

    Path resolve(String path) {
        return home.resolve(path);
    }

    Optional<Path> path(Key<String> key) {
        return find(key).map(home::resolve);
    }

    /** The file that a key names. It is a fault if the file cannot be read. */
    Optional<Path> file(Key<String> key) {
        Optional<Path> path = path(key);
        Optional<String> expected = path.flatMap(file -> expectedFile(key, file));
        expected.ifPresent(text -> fault(key, path.map(Path::toString).orElse(""), text));
        return expected.isPresent() ? Optional.empty() : path;
    }

    /** What is expected in place of a file that cannot be read. */
    Optional<String> expectedFile(Key<String> key, Path file) {
        return FileCheck.expected(key, file, home);
    }

    /** The address that a key names. It is a fault if the name is unknown. */
    Optional<InetAddress> address(Key<String> key) {
        InetSocketAddress found = new InetSocketAddress(get(key), 0);
        if (found.isUnresolved()) {
            fault(key, get(key), "an address of this host, or a name for one");
        }
        return Optional.ofNullable(found.getAddress());
    }

    void missing(Key<?> key, String expected) {
        fault(key, "not set", expected);
    }

    void fault(Key<?> key, String found, String expected) {
        fault(key, found + " (expected: " + expected + ")");
    }

    void fault(Key<?> key, String text) {
        faults.add(where(key) + ": " + text);
    }

    void fault(String line) {
        faults.add(line);
    }

    int faults() {
        return faults.size();
    }

    void warn(String line) {
        warnings.add(line);
    }

    List<String> warnings() {
        return warnings;
    }

    /** Where the key is set, or where it can be set, and its name there. */
    String where(Key<?> key) {
        return values.origin(key).where(key, directory);
    }

    /** What to change for another value, as a part of a sentence. */
    String setting(Key<?> key) {
        if (values.origin(key).isVariable()) {
            return key.environmentName();
        }
        String inFile = key.name() + " in " + location(key.file());
        return values.origin(key).kind() == Origin.Kind.FILE ? inFile : inFile + " or " + key.environmentName();
    }

    private Path location(ConfigFile file) {
        return directory.resolve(file.fileName());
    }

    void finish() {
        if (!faults.isEmpty()) {
            List<String> all = new ArrayList<>(new LinkedHashSet<>(faults));
            all.addAll(values.doubts());
            throw new ConfigurationException(all);
        }
    }
}
