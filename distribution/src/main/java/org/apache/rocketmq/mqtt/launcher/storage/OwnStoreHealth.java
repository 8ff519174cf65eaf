// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.storage;

import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.api.report.SystemSource;
import org.apache.rocketmq.mqtt.common.internal.codec.PlainText;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.jspecify.annotations.Nullable;

/** The state of the class in {@code storeClass}. */
record OwnStoreHealth(Store store) implements StorageHealth {

    @Override
    public String kind() {
        return "store";
    }

    @Override
    public String name() {
        return store.getClass().getName();
    }

    @Override
    public Readiness readiness() {
        return problem()
                .map(text -> Readiness.notYet("the store does not work: " + text))
                .orElse(Readiness.READY);
    }

    @Override
    public @Nullable String outage() {
        return problem().isEmpty() ? null : "the store does not work: clients cannot publish";
    }

    @Override
    public List<String> details() {
        return List.of("storeClass " + name());
    }

    @Override
    public SystemSource.OwnStore ownStore() {
        return new SystemSource.OwnStore(name(), problem().orElse(null));
    }

    /** The monitoring pages must answer even if the class of the user fails. */
    private Optional<String> problem() {
        try {
            return store.problem().map(text -> PlainText.of(text, ' '));
        } catch (RuntimeException e) {
            return Optional.of(PlainText.of(e.toString(), ' '));
        }
    }
}
