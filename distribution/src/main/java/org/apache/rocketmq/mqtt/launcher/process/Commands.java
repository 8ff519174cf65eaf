// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * Runs the short commands of the scripts, with the same exit codes for all: 2 wrong configuration, 5 data folder not
 * usable, 64 wrong usage, 1 other errors.
 */
public final class Commands {

    public static final int USAGE = 64;

    private Commands() {}

    /** Ends the process, which threads of libraries would keep running. */
    public static void exit(Object command, String... args) {
        int code = run(command, args);
        System.out.flush();
        System.exit(code);
    }

    /** @return the exit code */
    public static int run(Object command, String... args) {
        return parser(command)
                .setParameterExceptionHandler((fault, _) -> {
                    CommandLine failed = fault.getCommandLine();
                    System.err.println(failed.getCommandSpec().root().name() + ": " + fault.getMessage());
                    System.err.print("usage: " + failed.getHelp().synopsis("usage: ".length()));
                    return USAGE;
                })
                .setExecutionExceptionHandler(Commands::failed)
                .execute(args);
    }

    /** The last of repeated options applies, and {@code @alice} is a name, not a file of arguments. */
    static CommandLine parser(Object command) {
        return new CommandLine(command).setOverwrittenOptionsAllowed(true).setExpandAtFiles(false);
    }

    private static int failed(Exception fault, CommandLine line, ParseResult unused) throws Exception {
        boolean isExpected = fault instanceof IOException
                || fault instanceof GatewayException
                || fault instanceof IllegalArgumentException
                || fault instanceof ConfigurationException
                || fault instanceof StartException;
        if (!isExpected) {
            throw fault;
        }
        // the message of an AccessDeniedException, for example, is only a path
        boolean needsType = fault instanceof IOException && fault.getClass() != IOException.class;
        System.err.println(line.getCommandSpec().root().name() + ": " + (needsType ? fault : fault.getMessage()));
        if (fault instanceof StartException known) {
            return known.exitStatus();
        }
        return fault instanceof ConfigurationException ? 2 : 1;
    }
}
