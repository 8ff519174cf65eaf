#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Compares this gateway with the RocketMQ SDK and with other MQTT servers. See docs/benchmarks.md.

usage() {
    cat <<'TEXT'
usage: mqtt-bench/servers.sh FOLDER [--only WORK] [--rounds N] [--warmup SECONDS]
       (mqtt-bench/bench.sh servers --help lists the work)

Lets all servers do the same work by turns, one at a time, on free ports of 127.0.0.1. Adds the measurements to those in FOLDER,
and writes FOLDER/table.md and FOLDER/chart.svg. Maven fetches HiveMQ CE and Moquette from Maven Central into
mqtt-bench/target/servers. Nothing else uses them.

environment: JAVA_HOME, JAVA_OPTS of the load program
needs: a JDK (17 or later) and Maven 3.8.7 or later
exit code: 0 if this gateway and RocketMQ lost no message and broke no promise of MQTT
TEXT
}

case ${1:-} in
    --help | -h) usage; exit 0 ;;
    '' | -*) usage >&2; exit 2 ;;
esac
RESULTS=$1
shift

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
build_gateway
mkdir -p "$RESULTS" || exit 1

SERVERS=$HERE/target/servers

# fetch CLASS: the libraries of a server and the class that starts it. The class is there if all is.
fetch() {
    [ -z "$(find "$SERVERS/$1/$1.class" -newer "$HERE/servers/$1.java" -newer "$HERE/servers/pom.xml" 2>/dev/null)" ] || return 0
    say "fetching $1 ..."
    rm -rf "${SERVERS:?}/$1"
    mvn -B -q -f "$HERE/servers/pom.xml" -P "$1" dependency:copy-dependencies -Dfolder="$SERVERS/$1" >&2 &&
        "${JAVA_HOME:+$JAVA_HOME/bin/}javac" -proc:none -cp "$SERVERS/$1/*" -d "$SERVERS/$1" "$HERE/servers/$1.java" ||
        die "cannot fetch $1"
}

fetch HiveMq
fetch Moquette

make_work mqtt-servers "data and logs of the servers"
MQTT_HOME=$WORK "$DIST/bin/mqtt.sh" archive >/dev/null || say "the gateway starts without an archive of its classes"

"$HERE/bench.sh" servers --distribution "$DIST" --libraries "$SERVERS" --work "$WORK" --results "$RESULTS" "$@" &&
    cat "$RESULTS/table.md"
