// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.runtime.HostProcess;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;

/** Configures the log of a gateway inside a broker, without system properties. Logback finds this class as a service. */
public final class HostedLog extends ContextAwareBase implements Configurator {

    /** Inside a broker, {@code logback.configurationFile} would make us open the log files of the broker. */
    @Override
    public ExecutionStatus configure(LoggerContext log) {
        return HostProcess.isBroker() ? ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY : ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }

    /** @throws ConfigurationException if the file is missing or malformed */
    static void open(LoggerContext log, Path file, Path folder) {
        LogFolder variable = new LogFolder(folder);
        variable.onReset(log);
        log.addListener(variable);
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(log);
        try {
            reader.doConfigure(file.toFile());
        } catch (JoranException e) {
            throw new ConfigurationException(
                    file + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }

    /** Logback forgets its variables when it reads a changed file. */
    private record LogFolder(Path folder) implements LoggerContextListener {

        @Override
        public boolean isResetResistant() {
            return true;
        }

        @Override
        public void onReset(LoggerContext log) {
            log.putProperty("mqtt.logs", folder.toString());
        }

        @Override
        public void onStart(LoggerContext log) {}

        @Override
        public void onStop(LoggerContext log) {}

        @Override
        public void onLevelChange(Logger logger, Level level) {}
    }
}
