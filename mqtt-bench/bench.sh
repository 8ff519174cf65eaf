#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs load scenarios and micro-benchmarks. Builds them first if sources have changed. See docs/internals/measuring.md.

case ${1:---help} in
    --help | -h)
        cat <<'END'
usage: mqtt-bench/bench.sh SCENARIO [--name value ...]     (bench.sh scenarios lists them; bench.sh SCENARIO --help)
       mqtt-bench/bench.sh micro [JMH option ...] [regular expression of benchmarks ...]
       mqtt-bench/bench.sh ports [NUMBER]     (free TCP ports, for scripts)

environment: JAVA_HOME, JAVA_OPTS (for scenarios; micro has the JMH option -jvmArgsAppend)
needs: a JDK (25 or later) and Maven 3.10 or later
END
        exit 0
        ;;
esac

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source=SCRIPTDIR/../distribution/bin/java.sh
. "$HERE/../distribution/bin/java.sh"
JAVA=${JAVA_HOME:+$JAVA_HOME/bin/}java

BUILT=$("$HERE/../build.sh" bench) || exit 1
CLASS_PATH="$BUILT/classes:$BUILT/lib/*"
case $1 in
    micro)
        shift
        exec "$JAVA" -cp "$CLASS_PATH" org.openjdk.jmh.Main "$@"
        ;;
    ports)
        shift
        exec "$JAVA" -cp "$CLASS_PATH" org.apache.rocketmq.mqtt.bench.faults.FreePorts "$@"
        ;;
    scenarios) set -- --help ;;
esac
# For each QUIC connection, the native library would read the system's certificates, which no client here uses.
case " $* " in
    *[\ =]quic\ *) export SSL_CERT_FILE=/dev/null ;;
esac
# The options are several words.
# shellcheck disable=SC2086
exec "$JAVA" $ACCESS_OPTIONS ${JAVA_OPTS:-} \
    -cp "$CLASS_PATH" org.apache.rocketmq.mqtt.bench.Bench "$@"
