#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Tests a cluster on this machine under load and faults. See docs/internals/measuring.md.

usage() {
    cat <<'END'
usage: mqtt-bench/faults.sh [--keep] [--seed N] [--minutes N] [--gateways N] [--faults LIST] [--gap SECONDS] [...]
       mqtt-bench/faults.sh [--keep] stress [--deaf N] [--flood N] [--seconds N] [...]
       mqtt-bench/faults.sh [--keep] cross [--rounds N] [--rate N] [--pairs N] [...]
       mqtt-bench/faults.sh [--keep] front [--parts LIST] [--n N] [--rate N] [...]
       mqtt-bench/faults.sh [--keep] hosts [--faults LIST] [--seconds N] [--rounds N] [--distribution FOLDER] [...]

Starts gateways, three metadata members, brokers and a name server in a temporary folder. Each process has its own address of
127.0.0.0/8, which needs Linux. Proxies between the processes cut and slow their links. The faults depend only on the seed.
RocketMQ opens its ports for replication on all addresses of the host; docs/internals/measuring.md shows how to hide them.

  --keep    keep the folder with data, logs and history.jsonl. It is always kept after a failure
  --faults  all, none, or some of kill,pause,cut,slow (the default), stop,failover,read-only,full-disk,starve,empty-disk
  --front   MQTT clients connect through a front, and must not notice planned restarts and drains
  --rocketmq FOLDER       lib/ of a release of RocketMQ 5; failover needs it
  --upgrade-from FOLDER   begin on this distribution of 2.2.0, and upgrade one process after another; a front is the last
  --go-back               with that, return to 2.2.0 while compatibleWith=6 is set, and then upgrade again
  stress    subscribers that never read and a flood of messages, without faults
  cross     compare latencies between and within gateways, without faults
  front     heap and latency of a front; restarts and scaling of gateways under 10,000 connections
  hosts     three equal nodes in network namespaces, in place of the above; one host is sick at a time
  others    see "mqtt-bench/bench.sh faults --help" (or "stress --help", "cross --help", "front --help", "hosts --help")

environment: JAVA_HOME, JAVA_OPTS of the load program
needs: a JDK (25 or later) and Maven 3.10 or later; for full-disk, user namespaces, unshare and nsenter;
       for hosts, root or user namespaces, /dev/net/tun, unshare, gcc, ip and nft
exit code: 0 if no message was lost and no promise of MQTT was broken; for hosts, if also all times were kept
END
}

KEEP=''
SCENARIO=faults
while :; do
    case ${1:-} in
        --help | -h) usage; exit 0 ;;
        --keep) KEEP=yes; shift ;;
        stress | cross | front | hosts) SCENARIO=$1; shift ;;
        *) break ;;
    esac
done

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"

if [ "$SCENARIO" = hosts ]; then
    "$HERE/hosts/sandbox.sh" --check || exit
    # In the sandbox, Maven could fetch nothing.
    case " $* " in
        *' --distribution '*) ;;
        *) build_gateway ;;
    esac
    BUILT=$("$ROOT/build.sh" bench) || exit 1
    make_work mqtt-hosts "the history of each fault, and the logs of each host"
    # shellcheck source=SCRIPTDIR/../distribution/bin/java.sh
    . "$HERE/../distribution/bin/java.sh"
    # The options are several words.
    # shellcheck disable=SC2086
    "$HERE/hosts/sandbox.sh" "$WORK" "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData \
        $ACCESS_OPTIONS -Duser.home="$WORK" ${JAVA_OPTS:-} -cp "$BUILT/classes:$BUILT/lib/*" org.apache.rocketmq.mqtt.bench.Bench \
        hosts --distribution "$DIST" --work "$WORK" "$@"
    exit
fi

build_gateway
say "checking the archives of classes, with which processes start as fast as for users"
MQTT_HOME='' MQTT_JAVA_OPTS=-XX:+UseSerialGC MQTT_EMBEDDED_JAVA_OPTS=-XX:+UseSerialGC sh "$DIST/bin/mqtt.sh" archive >/dev/null ||
    say "processes start without them"

make_work mqtt-faults "history.jsonl; of each process logs/ and data"

# The optimizing compiler of the load program would take a tenth of a core from the cluster.
if [ "$SCENARIO" = faults ]; then export JAVA_OPTS="-XX:TieredStopAtLevel=1 ${JAVA_OPTS:-}"; fi
"$HERE/bench.sh" "$SCENARIO" --distribution "$DIST" --work "$WORK" "$@"
