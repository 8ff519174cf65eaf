// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

/**
 * Declares {@code every} with the return type that plug-ins of a5cdf23 link to. The compiler adds a method with that
 * type to each {@link Scheduler}.
 */
interface FormerScheduler {

    @SuppressWarnings("deprecation")
    Scheduler.Repetition every(long pauseMillis, Runnable task);
}
