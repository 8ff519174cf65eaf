// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where the programs of a cluster are.
 *
 * @param distribution the unpacked one
 * @param former a distribution of 2.2.0 to upgrade from
 * @param rocketmq a folder with the jars of RocketMQ, in place of those in the distribution
 */
record Programs(Path distribution, Optional<Path> former, Optional<Path> rocketmq) {

    /** The value of {@code compatibleWith} that keeps the way back to {@link #former} open. */
    static final String FORMER_FORMAT = "6";

    /** What a gateway, member or front runs: the steps of an upgrade in docs/operation/upgrade.md. */
    enum Stage {
        FORMER,
        /** The new release, with the key {@code compatibleWith}. */
        COMPATIBLE,
        CURRENT
    }

    Stage firstStage() {
        return former.isPresent() ? Stage.FORMER : Stage.CURRENT;
    }

    Path distribution(Stage stage) {
        return stage == Stage.FORMER ? former.orElseThrow() : distribution;
    }

    /** An upgrade keeps the configuration files. */
    Path configuration() {
        return distribution(firstStage()).resolve("conf");
    }

    /** The JVM option for the archive of classes that {@code bin/mqtt.sh} has written for a folder of jars, if any. */
    static List<String> archiveOf(Path libraries) throws IOException {
        Path folder = libraries.resolveSibling("run");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, libraries.getFileName() + ".*.aot")) {
            for (Path file : files) {
                return List.of("-XX:AOTCache=" + file);
            }
        }
        return List.of();
    }
}
