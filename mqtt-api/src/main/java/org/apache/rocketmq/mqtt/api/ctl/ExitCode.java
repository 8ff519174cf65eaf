// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

/** Scripts rely on these numbers. */
final class ExitCode {

    static final int FAILED = 1;
    static final int NOT_REACHABLE = 3;
    static final int NOT_FOUND = 4;
    static final int WRONG_USAGE = 64;

    private ExitCode() {}
}
