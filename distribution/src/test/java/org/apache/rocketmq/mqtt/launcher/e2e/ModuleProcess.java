// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;

/** A program of a module that has its own class path: {@code target/classes} and {@code target/lib}. */
final class ModuleProcess extends ChildProcess {

    private static final int PATIENCE_SECONDS = 60;

    private ModuleProcess(String main, ProcessBuilder builder) {
        super(main, builder, PATIENCE_SECONDS, PATIENCE_SECONDS);
    }

    /** @param home for its logs */
    static ModuleProcess start(String module, Path home, String main, String... arguments) throws IOException {
        Path target = Path.of("..", module, "target").toAbsolutePath().normalize();
        if (!Files.isDirectory(target.resolve("lib"))) {
            throw new IllegalStateException(target + "/lib is missing (expected: jars, which the build puts there)");
        }
        List<String> command = new ArrayList<>(List.of(Jvm.JAVA));
        command.addAll(EmbeddedProcess.SHORT_LIVED);
        command.addAll(List.of("-Xmx384m", "-Duser.home=" + home, "-Djava.io.tmpdir=" + home, "-cp"));
        command.add(target.resolve("classes") + File.pathSeparator + target.resolve("lib") + "/*");
        command.add(main);
        command.addAll(List.of(arguments));
        Path log = Files.createTempFile(home, "process", ".out");
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(log.toFile());
        builder.environment().put("RMQ_PROXY_HOME", home.toString());
        ModuleProcess process = new ModuleProcess(main, builder);
        process.begin();
        return process;
    }
}
