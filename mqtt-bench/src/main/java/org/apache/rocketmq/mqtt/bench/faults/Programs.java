// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where the programs of a cluster are.
 *
 * @param distribution the unpacked one
 * @param former a distribution to upgrade from
 * @param rocketmq a folder with the jars of RocketMQ, in place of those in the distribution
 */
record Programs(Path distribution, Optional<Path> former, Optional<Path> rocketmq) {

    /** What a gateway or member runs: the steps of an upgrade in docs/operation.md. */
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
}
