// SPDX-License-Identifier: Apache-2.0
/** The keys and rows of the tables, and their encodings. */
@NullMarked
package org.apache.rocketmq.mqtt.meta.state.rows;

import org.jspecify.annotations.NullMarked;
