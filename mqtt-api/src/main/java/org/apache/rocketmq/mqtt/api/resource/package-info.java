// SPDX-License-Identifier: Apache-2.0
/** What several resources of the API share. The subpackages have the resources, which docs/reference/api.md and openapi.json describe. */
@NullMarked
package org.apache.rocketmq.mqtt.api.resource;

import org.jspecify.annotations.NullMarked;
