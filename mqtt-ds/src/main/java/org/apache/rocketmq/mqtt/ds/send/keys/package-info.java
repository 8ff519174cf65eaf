// SPDX-License-Identifier: Apache-2.0
/** Finds the key of a message that the index of a broker may lack, by reading its consume queue. */
@NullMarked
package org.apache.rocketmq.mqtt.ds.send.keys;

import org.jspecify.annotations.NullMarked;
