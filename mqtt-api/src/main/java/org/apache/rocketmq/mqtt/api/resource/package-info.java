// SPDX-License-Identifier: Apache-2.0
/** The resources of the API. docs/reference/api.md and openapi.json describe them. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource;

import org.jspecify.annotations.NullMarked;
