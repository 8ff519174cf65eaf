// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.file.EncodingException;

/**
 * Whether the configuration files come from {@code conf/} of the home or of the installation. {@code bin/common.sh}
 * chooses in the same way. The files of the two folders are never mixed: the installation's files may belong to another
 * gateway, and this gateway would then take that gateway's name and metadata.
 */
public final class ConfigurationFolder {

    /** The variable in which the scripts name the installation folder. */
    public static final String INSTALLATION = "MQTT_INSTALLATION";

    private ConfigurationFolder() {}

    /**
     * Returns the folder of the home if it has one of the configuration files, or cannot be searched for them. Other
     * files in it, such as certificates and users, replace no settings.
     */
    public static Path choose(Path installation, Path home) {
        Path own = home.resolve("conf");
        boolean isOwn = isUnusable(own)
                || Arrays.stream(ConfigFile.values()).anyMatch(file -> isPresent(own.resolve(file.fileName())));
        return isOwn ? own : installation.resolve("conf");
    }

    /** True also for a link to nothing, as when a volume is not mounted: that is a fault, and not an empty file. */
    static boolean isPresent(Path path) {
        return !Files.notExists(path, NOFOLLOW_LINKS);
    }

    static boolean isUnusable(Path folder) {
        return isPresent(folder) && !(Files.isDirectory(folder) && Files.isExecutable(folder));
    }

    /** Returns a fault for each file that is missing in {@code folder}, while that of the installation sets keys. */
    static List<String> hiddenFiles(Path folder, Map<String, String> environment) {
        String installation = environment.getOrDefault(INSTALLATION, "");
        if (installation.isEmpty()) {
            return List.of();
        }
        Path installed = Path.of(installation, "conf");
        return Arrays.stream(ConfigFile.values())
                .map(ConfigFile::fileName)
                .filter(name -> !isPresent(folder.resolve(name)) && maySetKeys(installed.resolve(name)))
                .map(name -> folder.resolve(name) + ": missing, so the settings in " + installed.resolve(name)
                        + " would not apply (expected: a copy of that file, or an empty file for the defaults)")
                .toList();
    }

    private static boolean maySetKeys(Path file) {
        try {
            return isPresent(file)
                    && !PropertyText.read(file, name -> Keys.find(name).isPresent())
                            .entries()
                            .isEmpty();
        } catch (IOException | EncodingException e) {
            return true; // a file with secrets is readable only for its gateway
        }
    }
}
