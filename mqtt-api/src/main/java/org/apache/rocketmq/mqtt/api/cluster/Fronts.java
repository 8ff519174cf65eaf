// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.cluster;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.jspecify.annotations.Nullable;

/**
 * The fronts of the cluster at one time.
 *
 * @param items by name
 * @param isMissing whether no front runs although devices can connect only through fronts
 * @param unreached their links are not counted
 */
public record Fronts(List<Front> items, boolean isMissing, List<Unreached> unreached) {
    public static final Fronts NONE = new Fronts(List.of(), false, List.of());

    public static final String RUNNING = "running";
    public static final String STOPPING = "stopping";
    public static final String LOST = "lost";

    /** No link is known, but the gateways have just started, or one does not answer. */
    public static final String UNKNOWN = "unknown";

    /**
     * @param version null for a front that is starting, which has its address as its name
     * @param gateways those at the other ends of its links
     */
    public record Front(
            String name,
            String state,
            @Nullable String version,
            String address,
            int connections,
            int links,
            List<String> gateways,
            @Nullable Instant startedAt,
            @Nullable Instant lostAt) {

        public boolean isLost() {
            return state.equals(LOST);
        }
    }

    /** Whether a front of this version has no TLS without the operator's certificates. */
    static boolean isFormerRelease(@Nullable String version) {
        return version != null && version.matches("[0-2]\\.[0-9]+\\.[0-9]+.*");
    }

    /** @param kind see openapi.json */
    public record Problem(String severity, String kind, String text) {}

    /** The clients of a lost front can use the others, so that alone is only a warning. */
    public List<Problem> problems() {
        Stream<Problem> missing = isMissing
                ? Stream.of(new Problem(
                        "error",
                        "noFront",
                        "no front is linked, and no gateway has a port for MQTT, so devices cannot connect"
                                + " (expected: front.sh start)"))
                : Stream.empty();
        Stream<Problem> lost = items.stream()
                .filter(Front::isLost)
                .map(front -> new Problem(
                        "warning",
                        "frontLost",
                        "front " + front.name + " crashed or was cut off at " + front.lostAt
                                + " (expected: front.sh start there; if it is gone for good: mqttctl fronts forget "
                                + front.name + ")"));
        Stream<Problem> former = items.stream()
                .filter(front -> isFormerRelease(front.version))
                .map(front -> new Problem(
                        "warning",
                        "frontOutdated",
                        "front " + front.name + " has release " + front.version
                                + ", so links without TLS are accepted unless frontTls is set"
                                + " (expected: restart it with the release of the gateways)"));
        return Stream.of(missing, lost, former).flatMap(Function.identity()).toList();
    }
}
