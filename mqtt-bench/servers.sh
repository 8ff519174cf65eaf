#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Compares this gateway with the RocketMQ SDK and with other MQTT servers. See docs/internals/measuring.md.

usage() {
    cat <<'TEXT'
usage: mqtt-bench/servers.sh FOLDER [--short] [--only WORK,...] [--servers NAME,...] [--rocketmq BROKER,...] [...]
       (mqtt-bench/bench.sh servers --help lists all options, the work and the servers)

Lets all servers do the same work by turns, one at a time, on free ports of 127.0.0.1. Adds the measurements to those in FOLDER,
and writes FOLDER/table.md and FOLDER/chart.svg. Maven fetches RocketMQ, HiveMQ CE and Moquette from Maven Central into
mqtt-bench/target/servers. Nothing else uses them. mosquitto and RabbitMQ take part if their programs are in PATH.
RocketMQ opens some ports on all addresses of the host; docs/internals/measuring.md shows how to hide them.

  --short                five rounds in about ten minutes, without the RocketMQ SDK and Moquette
  --only WORK,...        for example commands-stored, or the groups fleet, service and suite
  --scale PERCENT        of the clients and rates of these groups
  --rocketmq BROKER,...  the version (5.5.1) or lib/ of a release, which runs with its default settings;
                         or embedded, the tuned broker of the distribution
  --baseline FOLDER      also measure this distribution of the gateway, for example an earlier release
  --distribution FOLDER  measure this distribution, and do not build one

environment: JAVA_HOME, JAVA_OPTS of the load program
needs: a JDK (25 or later) and Maven 3.10 or later
exit code: 0 if this gateway and RocketMQ lost no message and broke no promise of MQTT
TEXT
}

case ${1:-} in
    --help | -h) usage; exit 0 ;;
    '' | -*) usage >&2; exit 2 ;;
esac
RESULTS=$1
shift

# The load program checks the options. Here they only decide what to build and to fetch.
BUILD=yes CHOSEN=all ALL=hivemq,moquette BROKERS=5.5.1 previous=''
for argument in "$@"; do
    case $argument in
        --short) ALL=hivemq ;;
        --distribution) BUILD='' ;;
    esac
    case $previous in
        --servers) CHOSEN=$argument ;;
        --rocketmq) BROKERS=$argument ;;
    esac
    previous=$argument
done
[ "$CHOSEN" != all ] || CHOSEN=$ALL

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
[ -z "$BUILD" ] || build_gateway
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

# fetch_rocketmq VERSION: the jars of a release. The folder gets its name when all are there.
fetch_rocketmq() {
    folder=$SERVERS/rocketmq-$1
    [ ! -d "$folder" ] || return 0
    say "fetching RocketMQ $1 ..."
    rm -rf "$folder.part"
    mvn -B -q -f "$HERE/servers/pom.xml" -P RocketMq dependency:copy-dependencies -Drocketmq.version="$1" -Dfolder="$folder.part" >&2 &&
        mv "$folder.part" "$folder" ||
        die "cannot fetch RocketMQ $1"
}

for version in $(printf '%s\n' "$BROKERS" | tr , '\n' | grep -E '^[0-9]+\.[0-9]+\.[0-9]+$'); do
    fetch_rocketmq "$version"
done
case $CHOSEN in *hivemq*) fetch HiveMq ;; esac
case $CHOSEN in *moquette*) fetch Moquette ;; esac

make_work mqtt-servers "logs of the servers"

"$HERE/bench.sh" servers --distribution "$DIST" --libraries "$SERVERS" --work "$WORK" --results "$RESULTS" \
    --rocketmq "$BROKERS" "$@" &&
    cat "$RESULTS/table.md"
