// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the programs of a cluster are.
 *
 * @param distribution the unpacked one
 * @param former a distribution to upgrade from
 * @param rocketmq a folder with the jars of RocketMQ, in place of those in the distribution
 */
record Programs(Path distribution, Optional<Path> former, Optional<Path> rocketmq) {

    private static final Pattern AMQP_JAR = Pattern.compile("mqtt-amqp-(.+)\\.jar");

    /** What a gateway or member runs: the steps of an upgrade in docs/operation/upgrade.md. */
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

    /** Whether all have replays, receipts, delayed messages and AMQP, which came together. */
    boolean haveFeatures() {
        return former.isEmpty() || formerVersion().isPresent();
    }

    /** The value of {@code compatibleWith} during an upgrade. The builds before 2.0.0 all had one version. */
    String formerRelease() {
        return formerVersion()
                .map(version -> version.equals("2.0.0-SNAPSHOT") ? "9dc8cae3" : version)
                .orElse("d44a9946");
    }

    /** Whether it is 2.0.0 or later. The {@code conf/} of earlier ones has no {@code drainWillDelaySeconds}. */
    boolean formerHoldsWillsBack() {
        return formerVersion()
                .filter(version -> !version.equals("2.0.0-SNAPSHOT"))
                .isPresent();
    }

    /** The version in the name of the AMQP module, which d44a9946 lacks. */
    private Optional<String> formerVersion() {
        return former.map(folder -> folder.resolve("lib").toFile().list()).stream()
                .flatMap(Arrays::stream)
                .map(AMQP_JAR::matcher)
                .filter(Matcher::matches)
                .map(jar -> jar.group(1))
                .findFirst();
    }

    /** The JVM option for the archive of classes that {@code bin/mqtt.sh} has written for a folder of jars, if any. */
    static List<String> archiveOf(Path libraries) throws IOException {
        Path folder = libraries.resolveSibling("run");
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, libraries.getFileName() + ".*.{jsa,aot}")) {
            for (Path file : files) {
                return List.of((file.toString().endsWith(".aot") ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + file);
            }
        }
        return List.of();
    }
}
