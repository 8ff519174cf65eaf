// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.compat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;

/** The {@link Feature}s that a gateway offers when it joins, by the names that the metadata stores. */
public record Features(Set<String> names) {
    public static final Features ALL = compatibleWith("none");

    public static Features of(Set<Feature> features) {
        return new Features(features.stream().map(Feature::name).collect(Collectors.toUnmodifiableSet()));
    }

    /** @param release a value of the key {@code compatibleWith} */
    public static Features compatibleWith(String release) {
        return of(Feature.compatibleWith(release));
    }

    public Features commonWith(Features other) {
        return new Features(other.names.stream().filter(names::contains).collect(Collectors.toUnmodifiableSet()));
    }

    public Features ofNextFormat() {
        return Stream.of("3", "4", "5")
                .map(Features::compatibleWith)
                .filter(next -> next.names.size() > names.size())
                .findFirst()
                .orElse(ALL);
    }

    public boolean hasFormat6() {
        return names.contains(Feature.FORMAT_6.name());
    }

    public boolean isBeforeFormat3() {
        return !names.contains(Feature.SENT_AHEAD.name());
    }

    public boolean isBeforeFormat4() {
        return !names.contains(Feature.FLEETS.name());
    }
}
