// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import org.apache.ratis.util.ExitUtils;

/** The Raft library ends the process if it cannot open its port. A process that belongs to another program must go on. */
public final class RaftExits {

    private RaftExits() {}

    /** From now on, the library throws an exception in place of each exit. */
    public static void disable() {
        // At its first use, ExitUtils installs a handler that ends the process after an exception in any thread.
        Thread.UncaughtExceptionHandler former = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(former);
    }
}
