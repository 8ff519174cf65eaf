#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs a cluster in simulated time. Builds it first if sources have changed. See --help and docs/internals/simulation.md.

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 3
BUILT=$("$HERE/../build.sh" simulation) || exit 3
# shellcheck source=SCRIPTDIR/../distribution/bin/java.sh
. "$HERE/../distribution/bin/java.sh"
# A run has no hot spot, so with its usual inlining the compiler takes half of the time for minutes.
COMPILER='-XX:FreqInlineSize=60 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=600 -XX:LoopOptsCount=5 -XX:LoopUnrollLimit=0
    -XX:Tier0ProfilingStartPercentage=2000'
# A run allocates about 100 MB. In this young generation, most runs end before anything of them is copied.
MEMORY='-XX:+UseSerialGC -Xms1g -Xmn768m -XX:MetaspaceSize=256m'
if grep -qsv '\[never]' /sys/kernel/mm/transparent_hugepage/enabled; then
    MEMORY="$MEMORY -XX:+UseTransparentHugePages"
fi
# The variables have several words.
# shellcheck disable=SC2086
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -ea $ACCESS_OPTIONS $COMPILER $MEMORY -XX:-OmitStackTraceInFastThrow ${JAVA_OPTS:-} \
    -cp "$BUILT/classes:$BUILT/lib/*" org.apache.rocketmq.mqtt.simulation.run.Simulate "$@"
