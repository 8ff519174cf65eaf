// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.ctl;

import java.io.PrintStream;

/** A command ends early. The message names the cause and what was expected. */
class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int exitCode;

    CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** @return the exit code */
    int report(PrintStream messages) {
        messages.println("mqttctl: " + Printer.printable(String.valueOf(getMessage())));
        return exitCode;
    }
}
