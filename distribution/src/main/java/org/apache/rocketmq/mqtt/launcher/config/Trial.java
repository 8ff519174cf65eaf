// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Changes the values of a gateway that runs with {@code --embedded}. Such a gateway needs no settings, and so it must not
 * be open to other hosts by accident. One thread uses it, while the configuration is read.
 */
final class Trial {

    static final String LOOPBACK = "127.0.0.1";

    /** The script sets this variable for a gateway with an embedded RocketMQ. */
    private static final String EMBEDDED = "MQTT_EMBEDDED";

    /** The file that the embedded RocketMQ writes when it is ready. */
    static final String READY_FILE = "MQTT_EMBEDDED_READY_FILE";

    private static final String NAME_SERVER_PORT = "MQTT_EMBEDDED_NAMESRV_PORT";

    /** The number of this node, with {@code --nodes}. */
    private static final String NODE = "MQTT_EMBEDDED_NODE";

    static final Set<String> VARIABLES = Set.of(EMBEDDED, READY_FILE, NAME_SERVER_PORT, NODE);

    /** {@code bin/nodes.sh} sets these keys for each node, through environment variables. */
    private static final List<Key<?>> OF_NODES = List.of(
            ListenerKeys.MQTT_PORT,
            AdminKeys.PORT,
            ClusterKeys.PEER_PORT,
            ClusterKeys.PEER_BIND_ADDRESS,
            ClusterKeys.NODES,
            ClusterKeys.NODE_NAME,
            ClusterKeys.SECRET,
            MetaKeys.SELF);

    private final Path directory;
    private final Map<Key<?>, String> texts;
    private final Map<Key<?>, Origin> origins;
    private final List<String> warnings = new ArrayList<>();

    /** The maps have the values of the user, and {@link #apply} changes them. */
    Trial(Path directory, Map<Key<?>, String> texts, Map<Key<?>, Origin> origins) {
        this.directory = directory;
        this.texts = texts;
        this.origins = origins;
    }

    static boolean isOn(Map<String, String> environment) {
        return !environment.getOrDefault(EMBEDDED, "").isEmpty();
    }

    /** Nodes on one machine cannot share the ports that a trial opens by itself. */
    static boolean opensFurtherPorts(Map<String, String> environment) {
        return isOn(environment) && environment.getOrDefault(NODE, "1").equals("1");
    }

    /** Whether each client must prove its identity. */
    static boolean hasLogin(List<String> authenticators) {
        return !authenticators.contains(AuthKeys.ANONYMOUS);
    }

    /**
     * Returns a warning for each value of the user that does not apply.
     *
     * @param inFiles the keys that files set, also those that the environment overrides
     */
    List<String> apply(Map<String, String> environment, Map<Key<?>, Origin> inFiles) {
        useEmbeddedRocketMq(environment.getOrDefault(NAME_SERVER_PORT, "9876"));
        if (List.of(AuthKeys.AUTH, AuthKeys.USERNAME, AuthKeys.SECRET_KEY).stream()
                .noneMatch(texts::containsKey)) {
            set(AuthKeys.AUTH, AuthKeys.ANONYMOUS);
        }
        stayLocal();
        if (environment.containsKey(NODE)) {
            OF_NODES.forEach(key -> markAsOfNodes(key, inFiles));
        }
        return warnings;
    }

    private void useEmbeddedRocketMq(String port) {
        String address = LOOPBACK + ":" + port;
        if (!texts.getOrDefault(RocketMqKeys.NAME_SERVERS, address).equals(address)) {
            ignore(RocketMqKeys.NAME_SERVERS, "--embedded uses its own RocketMQ", "a start without --embedded");
        }
        if (RocketMqKeys.NAME_SERVERS.syntax().parse(address).isEmpty()) {
            throw new ConfigurationException(
                    Origin.ENVIRONMENT + ": " + NAME_SERVER_PORT + ": " + port + " (expected: 1..65535)");
        }
        set(RocketMqKeys.NAME_SERVERS, address);
        setDefault(RocketMqKeys.NAME_SERVER_TIMEOUT, "60000"); // it starts at the same time as the gateway
        if (!"closed".equalsIgnoreCase(texts.get(AclKeys.OTHER_TOPICS))) {
            setDefault(AclKeys.OPEN_TOPICS, "*"); // it has no other applications
        }
    }

    /** Only the ports for clients follow {@code bindAddress}. */
    private void stayLocal() {
        String wanted = texts.getOrDefault(ListenerKeys.BIND_ADDRESS, LOOPBACK);
        List<String> authenticators = AuthKeys.AUTH
                .syntax()
                .parse(texts.getOrDefault(AuthKeys.AUTH, AuthKeys.AUTH.fallback()))
                .orElseThrow();
        if (!hasLogin(authenticators) && !wanted.equals(LOOPBACK)) {
            if (!wanted.equalsIgnoreCase("localhost")) {
                ignore(
                        ListenerKeys.BIND_ADDRESS,
                        "a trial that accepts every client stays on " + LOOPBACK,
                        "a login, such as auth=file without anonymous; see docs/guides/access.md");
            }
            set(ListenerKeys.BIND_ADDRESS, LOOPBACK);
        }
        setDefault(ListenerKeys.BIND_ADDRESS, LOOPBACK);
        setDefault(FrontKeys.LINK_ADDRESS, LOOPBACK);
        setDefault(ClusterKeys.PEER_BIND_ADDRESS, LOOPBACK);
    }

    private void markAsOfNodes(Key<?> key, Map<Key<?>, Origin> inFiles) {
        Origin inFile = inFiles.get(key);
        if (inFile != null) {
            boolean isPort = key.equals(ListenerKeys.MQTT_PORT)
                    || key.equals(AdminKeys.PORT)
                    || key.equals(ClusterKeys.PEER_PORT);
            warnings.add(inFile.where(key, directory) + ": ignored, because --nodes sets it for each node (expected: "
                    + (isPort ? "the first port in " + key.environmentName() : "not set") + ")");
        }
        origins.put(key, Origin.of(Origin.Kind.NODES));
    }

    private void ignore(Key<?> key, String reason, String expected) {
        Origin origin = origins.getOrDefault(key, Origin.of(Origin.Kind.DEFAULT));
        warnings.add(origin.where(key, directory) + ": " + texts.get(key) + " is ignored, because " + reason
                + " (expected: " + expected + ")");
    }

    private void setDefault(Key<?> key, String text) {
        if (!texts.containsKey(key)) {
            set(key, text);
        }
    }

    private void set(Key<?> key, String text) {
        texts.put(key, text);
        origins.put(key, Origin.of(Origin.Kind.TRIAL));
    }
}
