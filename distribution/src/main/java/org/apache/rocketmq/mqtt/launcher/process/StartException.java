// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.ListenSettings;
import org.jspecify.annotations.Nullable;

/** Why a process did not start: a message for the user, and the exit code. */
public final class StartException extends RuntimeException {

    private static final int OTHER = 1;
    private static final int CONFIGURATION = 2;
    private static final int PORT_TAKEN = 3;
    private static final int UNREACHABLE = 4;
    private static final int FOLDER = 5;

    private final int exitStatus;

    private StartException(int exitStatus, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitStatus = exitStatus;
    }

    /**
     * RocketMQ does not answer, or refuses a request.
     *
     * @param setting what to change for other name servers
     */
    public static StartException withoutRocketMq(String setting, GatewayException fault) {
        String why = String.valueOf(fault.getMessage());
        String advice = AccessRights.isDenied(why)
                ? AccessRights.ADVICE
                : "for other name servers, set " + setting + "; to try without any: bin/mqtt.sh start --embedded";
        return unreachable(why + "; " + advice, fault);
    }

    /** A service that the process needs does not answer, or refuses a request. */
    public static StartException unreachable(String message, @Nullable Throwable cause) {
        return new StartException(UNREACHABLE, message, cause);
    }

    /** The cluster is too old for a rolling upgrade. Like a wrong configuration, only the operator can change that. */
    public static StartException tooOld(Exception fault) {
        return new StartException(CONFIGURATION, String.valueOf(fault.getMessage()), fault);
    }

    /** A data folder is in use or has wrong content. */
    public static StartException folder(String message, @Nullable Throwable cause) {
        return new StartException(FOLDER, message, cause);
    }

    /** An address cannot be bound, for example because its port is in use. The message names the setting to change. */
    public static StartException unbound(ListenSettings settings, InetSocketAddress address, Throwable fault) {
        Throwable origin = Stages.causesOf(fault).reduce(fault, (outer, inner) -> inner);
        String text = String.valueOf(origin.getMessage());
        String reason =
                text.substring(text.lastIndexOf(": ") + 1).strip(); // native transports name their call before it
        return new StartException(PORT_TAKEN, settings.describe(address, reason), fault);
    }

    public static StartException metadata(Path folder, IOException fault) {
        return isUnbound(fault)
                ? new StartException(PORT_TAKEN, String.valueOf(fault.getMessage()), fault)
                : folder(folder + ": cannot be used: " + fault, fault);
    }

    /** Finds the original cause inside the exceptions of Spring. */
    public static StartException of(RuntimeException fault) {
        Throwable reason = fault;
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof StartException known) {
                return known;
            }
            if (cause instanceof ConfigurationException || cause instanceof IllegalArgumentException) {
                return new StartException(CONFIGURATION, String.valueOf(cause.getMessage()), fault);
            }
            if (cause instanceof GatewayException || cause instanceof BindException) {
                int status = isUnbound(cause) ? PORT_TAKEN : CONFIGURATION;
                return new StartException(status, String.valueOf(cause.getMessage()), fault);
            }
            reason = cause;
        }
        return new StartException(OTHER, reason.toString(), fault);
    }

    /** Netty's native transports throw their own exception instead of a {@link BindException}. */
    public static boolean isUnbound(Throwable fault) {
        return Stages.causesOf(fault)
                .anyMatch(cause -> cause instanceof BindException
                        || String.valueOf(cause.getMessage()).contains("bind(..) failed"));
    }

    /** Whether a later start may succeed without a change. */
    public boolean isUnreachable() {
        return exitStatus == UNREACHABLE;
    }

    public int exitStatus() {
        return exitStatus;
    }
}
