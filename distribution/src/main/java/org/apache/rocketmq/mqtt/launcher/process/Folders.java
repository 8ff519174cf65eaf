// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The options with which the scripts tell each command where the files are. */
public final class Folders {

    /** Folder of the configuration files. */
    @Option(names = "--conf", hidden = true)
    public Path configuration = Path.of("conf");

    /** Base of relative paths in them. */
    @Option(names = "--home", hidden = true)
    public Path home = Path.of("");
}
