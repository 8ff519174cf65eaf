// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.process.Folders;

/** Lets the end-to-end tests restore a backup that an earlier release made. */
public final class FormerBackup {

    private FormerBackup() {}

    /** Does what {@code mqtt.sh restore} does, and returns a line for each change. */
    public static List<String> restore(Path backup, Path home) throws IOException {
        Folders folders = new Folders();
        folders.configuration = home.resolve("conf");
        folders.home = home;
        return Restore.run(backup, folders, Map.of(), false);
    }
}
