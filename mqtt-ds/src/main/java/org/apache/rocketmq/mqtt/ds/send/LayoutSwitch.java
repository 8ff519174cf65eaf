// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.CompletionStage;

/** What a change of the {@link Layout} needs from the sends of this gateway. One thread at a time may call. */
public interface LayoutSwitch {

    /** Holds new work. Completes when the earlier work has ended, unless {@link #release} is called before. */
    CompletionStage<Void> hold();

    /** About how many messages are being stored. */
    int running();

    /** Lets the held work, and all further work, start with a layout. */
    void release(Layout next);
}
