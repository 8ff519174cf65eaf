// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

/** The arguments are wrong. The message names the argument and what was expected. */
final class UsageException extends CommandException {

    private static final long serialVersionUID = 1L;

    UsageException(String message) {
        super(ExitCode.WRONG_USAGE, message);
    }
}
