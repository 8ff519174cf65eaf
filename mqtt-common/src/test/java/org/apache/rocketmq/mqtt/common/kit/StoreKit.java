// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.StoreArchive;
import org.apache.rocketmq.mqtt.common.internal.store.StoreQueues;
import org.apache.rocketmq.mqtt.common.internal.store.StoreWriter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** All contracts for a {@link Store}. The test class of a store extends this one; see docs/guides/stores.md. */
public abstract class StoreKit {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private Path folder;
    private Store store;

    /** A new store that is not started. Each test has its own topics and folder, so stores may share a server. */
    protected abstract Store create() throws Exception;

    /** Whether messages outlive a restart. */
    protected boolean isDurable() {
        return true;
    }

    @BeforeEach
    protected final void startStore(@TempDir Path temporary) throws Exception {
        folder = temporary;
        store = create();
        store.start(new Store.Context("kit", folder, new CountingMeters()));
        assertThat(store.problem()).as("problem after the start").isEmpty();
    }

    @AfterEach
    protected final void closeStore() {
        if (store != null) {
            store.close();
        }
    }

    private StoreContract.Subject asInAGateway() {
        StoreWriter writer =
                new StoreWriter(store, routes, false, () -> true, Tracer.NONE, new CountingMeters(), Host.system());
        return new StoreContract.Subject(writer, new StoreQueues(store, Host.system()), writer, routes);
    }

    @Nested
    public final class Messages extends MessageStoreContract {
        @Override
        protected StoreContract.Subject subject() {
            return asInAGateway();
        }
    }

    @Nested
    public final class Resumption extends ResumptionContract {
        @Override
        protected StoreContract.Subject subject() {
            return asInAGateway();
        }
    }

    @Nested
    public final class Inspection extends InspectionContract {
        @Override
        protected StoreContract.Subject subject() {
            return asInAGateway();
        }

        @Override
        protected StoredQueues inspector() {
            return new StoreQueues(store, Host.system());
        }

        @Override
        protected MessageArchive archive() {
            return new StoreArchive(store);
        }
    }

    @Nested
    public final class Restart extends RestartContract {
        @Override
        protected StoreContract.Subject subject() {
            return asInAGateway();
        }

        @Override
        protected void restart() throws Exception {
            closeStore();
            startStore(folder);
        }

        @Override
        protected boolean isDurable() {
            return StoreKit.this.isDurable();
        }
    }
}
