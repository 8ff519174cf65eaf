// SPDX-License-Identifier: Apache-2.0
/**
 * Immutable values of MQTT and of the message store. Constructors reject invalid values.
 *
 * <p>The API for plug-ins has these types, with their nested types: {@link Carried}, {@link ClientId}, {@link Delivery},
 * {@link FormerPlace}, {@link KnownEntry}, {@link Lifetimes}, {@link Message}, {@link MessageWindow}, {@link Payload},
 * {@link PublishProperties}, {@link Qos}, {@link QueueName}, {@link ReceiptRequest}, {@link Serial}, {@link Skipped},
 * {@link StartPoint}, {@link StoredMessage}, {@link Tenant}, {@link TopicFilter}, {@link TopicName}, {@link Unwanted}.
 * All others are internal, and can change with each release.
 */
@NullMarked
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.NullMarked;
