// SPDX-License-Identifier: Apache-2.0
/**
 * Three equal nodes on test hosts, of which one is sick at a time. It runs in the network namespaces of
 * mqtt-bench/hosts/sandbox.sh. {@link SickHostTest} records a {@link History} of each fault, and {@link Verdict} judges it.
 */
@NullMarked
package org.apache.rocketmq.mqtt.bench.hosts;

import org.jspecify.annotations.NullMarked;
