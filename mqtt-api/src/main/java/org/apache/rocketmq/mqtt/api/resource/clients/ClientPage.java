// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.clients;

import java.util.List;
import org.apache.rocketmq.mqtt.api.cluster.Operation.Unreached;
import org.jspecify.annotations.Nullable;

/**
 * A page of clients, as the API shows it.
 *
 * @param covers null unless it is sorted by the waiting messages
 */
record ClientPage(
        List<Client> items,
        @Nullable String next,
        List<Unreached> unreached,
        @Nullable Coverage covers) {

    ClientPage(List<Client> items, @Nullable String next, List<Unreached> unreached) {
        this(items, next, unreached, null);
    }

    /**
     * Which clients were compared.
     *
     * @param connected whether the connected ones
     * @param away how many absent ones
     * @param uncounted clients with only a lower bound for their backlog; their rank may be too low
     * @param isComplete whether no client of the selection is left out
     */
    record Coverage(boolean connected, int away, int uncounted, boolean isComplete) {}
}
