// SPDX-License-Identifier: Apache-2.0
/** Where the messages of a session go, until when, and who follows their acknowledgements. */
@NullMarked
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import org.jspecify.annotations.NullMarked;
