// SPDX-License-Identifier: Apache-2.0
/** Pulls and decodes the entries of a light queue, and searches and skips backlogs. It knows no subscribers. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.fetch;

import org.jspecify.annotations.NullMarked;
