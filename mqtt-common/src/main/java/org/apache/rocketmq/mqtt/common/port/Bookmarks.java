// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Stores named numbers for all gateways durably, for example the position up to which a RocketMQ queue was read. There
 * are a few thousand at most. Safe for any thread.
 */
public interface Bookmarks {

    /** Cannot be set, and is loaded only by its whole name. It grows with each restore, and is missing before the first. */
    String RESTORE = "restore";

    CompletionStage<Map<String, Long>> load(String prefix);

    /**
     * Sets several bookmarks atomically. A negative number removes a bookmark. Calls of one node take effect in order.
     *
     * @param duty held by this node. If another node holds it by then, nothing changes, and the stage fails with
     *     REFUSED
     */
    CompletionStage<Void> save(String duty, Map<String, Long> bookmarks);

    /**
     * Sets or removes several bookmarks atomically if other bookmarks have the expected values.
     *
     * @param expected by name; a negative value means that the bookmark must not exist
     * @return whether the bookmarks were changed; after a failure with category RETRY, this is unknown
     */
    CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> bookmarks);
}
