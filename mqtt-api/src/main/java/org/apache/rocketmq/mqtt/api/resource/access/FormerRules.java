// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource.access;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore.Edit;
import org.apache.rocketmq.mqtt.common.model.Tenant;

/**
 * Stores the rules of a tenant that are about to be replaced, so that a new right of a partial subscription opens no older
 * messages. If the replacement then fails, the row is still true.
 *
 * @param maxLength of all kept texts together
 */
record FormerRules(AccessStore store, Tenant tenant, int maxLength) {

    /** @param isNeeded whether subscriptions can be partial. A history that has begun continues, or it would have gaps */
    CompletionStage<?> add(String text, long endMillis, boolean isNeeded) {
        return store.listAll(AccessStore.RULES, tenant.qualify(AccessStore.FORMER_RULES), new ArrayList<>())
                .thenCompose(kept -> {
                    if (kept.isEmpty() && !isNeeded) {
                        return CompletableFuture.completedStage(true);
                    }
                    List<Edit> edits = new ArrayList<>();
                    edits.add(new Edit(tenant.qualify(AccessStore.FORMER_RULES + endMillis), text, Edit.ABSENT));
                    while (kept.size() >= AccessStore.MAX_FORMER_RULES
                            || kept.stream()
                                            .mapToInt(row -> row.value().length())
                                            .sum()
                                    > maxLength - text.length()) {
                        edits.add(new Edit(kept.remove(0).name(), null));
                    }
                    return store.write(AccessStore.RULES, edits);
                });
    }
}
