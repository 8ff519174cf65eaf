// SPDX-License-Identifier: Apache-2.0
/**
 * The jar for the {@code lib/} of a broker. These classes run in the broker's class loader, and the build compiles them
 * once more for Java 8, so that an old JVM can tell why it has no gateway.
 */
@NullMarked
package org.apache.rocketmq.mqtt.launcher.hook;

import org.jspecify.annotations.NullMarked;
