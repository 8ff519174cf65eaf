// SPDX-License-Identifier: Apache-2.0
/** Judges the history of a run by the guarantees of {@code docs/reference/reliability.md}. */
@NullMarked
package org.apache.rocketmq.mqtt.simulation.checks;

import org.jspecify.annotations.NullMarked;
