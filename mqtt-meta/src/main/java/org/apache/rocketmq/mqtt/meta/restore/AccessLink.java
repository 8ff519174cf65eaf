// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.restore;

import java.io.IOException;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;

/** The part of {@link AccessStore} that a gateway and a separate member both can reach. Its methods block. */
public interface AccessLink {

    /** See {@link AccessStore#find}. */
    List<AccessStore.Row> find(String kind, List<String> names) throws IOException;

    /** See {@link AccessStore#write}. */
    boolean write(String kind, List<AccessStore.Edit> edits) throws IOException;
}
