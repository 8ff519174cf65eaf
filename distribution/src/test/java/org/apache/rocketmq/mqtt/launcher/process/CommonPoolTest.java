// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ForkJoinPool;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.launcher.Gateway;
import org.apache.rocketmq.mqtt.launcher.MetaMain;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommonPoolTest {

    @ParameterizedTest
    @ValueSource(classes = {Gateway.class, MetaMain.class})
    void asynchronousStepsHaveTwoThreadsOnTwoProcessors(Class<?> main, @TempDir Path logs) throws Exception {
        Process process = new ProcessBuilder(
                        Jvm.JAVA,
                        "-XX:ActiveProcessorCount=2",
                        "-XX:TieredStopAtLevel=1",
                        "-Dlogback.configurationFile=../conf/logback.xml",
                        "-Dmqtt.logs=" + logs,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Probe.class.getName(),
                        main.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("threads: 2");
        assertThat(process.waitFor()).isZero();
    }

    /** Prints the number of threads, after the class is loaded as by a program that embeds it. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] args) throws Exception {
            Class.forName(args[0]);
            System.out.println("threads: " + ForkJoinPool.getCommonPoolParallelism());
            System.exit(0); // the thread of Logback may be no daemon
        }
    }
}
