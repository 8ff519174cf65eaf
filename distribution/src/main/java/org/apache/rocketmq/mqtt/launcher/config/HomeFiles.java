// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The folders and files that the configuration names, for backups. They need not exist.
 *
 * @param files by the name of their key
 * @param isOfNodes whether {@code clusterNodes} is set
 */
public record HomeFiles(Path metaDirectory, Path nodeDirectory, SortedMap<String, Path> files, boolean isOfNodes) {

    /** @throws ConfigurationException with all values that are not allowed */
    public static HomeFiles load(Path directory, Path home, Map<String, String> environment) {
        // A stored backup may have lines with which no gateway starts any more, and must still be restored.
        Configuration values = ConfigurationReader.readWithout(
                Set.of(ClusterKeys.COMPATIBLE_WITH.name(), "queueKeepSeconds"), directory, home, environment);
        SortedMap<String, Path> files = new TreeMap<>();
        for (Key<?> key : Keys.ALL) {
            if (key.syntax().isForPaths() && values.get(key) instanceof String path && !path.isEmpty()) {
                files.put(key.name(), home.resolve(path).toAbsolutePath().normalize());
            }
        }
        Path meta = Objects.requireNonNull(files.remove(MetaKeys.DIRECTORY.name()));
        Path node = Objects.requireNonNull(files.remove(ClusterKeys.NODE_DIRECTORY.name()));
        return new HomeFiles(meta, node, files, !values.get(ClusterKeys.NODES).isEmpty());
    }
}
