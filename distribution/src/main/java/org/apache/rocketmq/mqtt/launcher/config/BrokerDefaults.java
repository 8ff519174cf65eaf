// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a gateway inside a broker takes from that broker: the name servers, unless it has its own. */
public final class BrokerDefaults {

    private BrokerDefaults() {}

    /**
     * Returns the environment for {@link Settings#load}.
     *
     * @param system the system properties of the broker, which include its command line
     * @throws ConfigurationException with all faults of the files in {@code directory}
     */
    public static Map<String, String> addTo(Map<String, String> environment, Path directory, Properties system) {
        Map<String, String> all = new HashMap<>(environment);
        if (!ConfigurationReader.read(directory, environment).isSet(RocketMqKeys.NAME_SERVERS)) {
            nameServers(environment, system)
                    .ifPresent(found -> all.put(RocketMqKeys.NAME_SERVERS.environmentName(), found));
        }
        return all;
    }

    /** A hook cannot ask its broker, so this reads the same sources in the same order. */
    private static Optional<String> nameServers(Map<String, String> environment, Properties system) {
        String command = system.getProperty("sun.java.command", "");
        return option(command, "--?namesrvAddr|-n")
                .or(() -> inFile(command, "--?configFile|-c"))
                .or(() -> Optional.ofNullable(system.getProperty("rocketmq.namesrv.addr")))
                .or(() -> Optional.ofNullable(environment.get("NAMESRV_ADDR")))
                .or(() -> inFile(command, "--?brokerConfigPath|-bc")) // -c of "mqbroker --enable-proxy"
                .map(addresses -> addresses.replaceFirst("[;\\s]+$", ""));
    }

    private static Optional<String> inFile(String command, String names) {
        return option(command, names).map(file -> read(Path.of(file)).getProperty("namesrvAddr"));
    }

    /** Java joins the arguments with blanks, so a value ends at the next option, or at a key=value, which brokers ignore. */
    private static Optional<String> option(String command, String names) {
        Matcher found = Pattern.compile(" (?:" + names + ")[ =]?(.+?)(?= --?[a-z]| \\w+=|$)")
                .matcher(command);
        return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    }

    private static Properties read(Path file) {
        Properties properties = new Properties();
        try (InputStream bytes = Files.newInputStream(file)) {
            properties.load(bytes);
        } catch (IOException e) {
            throw new ConfigurationException("NAMESRV_ADDR: not set, and the broker's file cannot be read: " + e);
        }
        return properties;
    }
}
