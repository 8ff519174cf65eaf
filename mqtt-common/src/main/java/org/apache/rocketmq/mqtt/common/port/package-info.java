// SPDX-License-Identifier: Apache-2.0
/**
 * Interfaces to storage, other nodes and plug-ins. Each has a contract test that all implementations pass.
 *
 * <p>The API for plug-ins has these types, with their nested types: {@link Authenticator}, {@link Authorizer},
 * {@link LoginRules}, {@link Store}, {@link StoredQueues}, {@link SharedQueue}, {@link MessageArchive},
 * {@link LightQueues.Interest}, {@link LightQueues.QueueListener}, {@link Meters}. All others are internal, and can
 * change with each release.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.port;

import org.jspecify.annotations.NullMarked;
