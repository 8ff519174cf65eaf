#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs a cluster in simulated time. Builds it first if sources have changed. See --help and docs/simulation.md.

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 3
BUILT=$("$HERE/../build.sh" simulation) || exit 3
# JAVA_OPTS has several words.
# shellcheck disable=SC2086
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea -XX:+UseSerialGC -Xms512m -XX:-OmitStackTraceInFastThrow ${JAVA_OPTS:-} \
    -cp "$BUILT/classes:$BUILT/lib/*" org.apache.rocketmq.mqtt.simulation.run.Simulate "$@"
