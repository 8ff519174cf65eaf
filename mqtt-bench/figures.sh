#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Measures all figures of docs/reference/benchmarks.md and the README. See docs/internals/measuring.md.

usage() {
    cat <<'END'
usage: mqtt-bench/figures.sh FOLDER [--parts LIST] [--rounds N] [--rocketmq BROKER] [--trial]

Measures the figures of docs/reference/benchmarks.md, in about 45 minutes on two cores. The host must be idle. Writes the tables
to FOLDER/figures.md and the chart to FOLDER/figures.svg. The same command continues an interrupted run: it skips the parts that
have finished. To repeat a part, delete its folder. RocketMQ opens its port for replication on all addresses of the host.

  --parts LIST       some of storm,cluster,service,fleet,clients,amqp,front,heap,kill
  --rounds N         turns of each server with each work (3)
  --rocketmq BROKER  the version (5.5.1) or lib/ of a release, for the comparisons; front and kill use that of the distribution
  --trial            tiny sizes, to see that all parts run; the figures mean nothing

environment: JAVA_HOME
needs: Linux, a JDK (25 or later), Maven 3.10 or later, ulimit -Hn of 20,000, and in PATH mosquitto, rabbitmq-server and epmd
exit code: 0 if all chosen parts have finished without a fault, 1 otherwise, 2 if the command line is wrong
END
}

wrong() { printf 'figures.sh: %s\n' "$*" >&2; exit 2; }

case ${1:-} in
    --help | -h) usage; exit 0 ;;
    '' | -*) usage >&2; exit 2 ;;
esac
OUT=$1
shift

ALL=storm,cluster,service,fleet,clients,amqp,front,heap,kill
PARTS=$ALL ROUNDS=3 BROKER=5.5.1 TRIAL=''
while [ $# -gt 0 ]; do
    case $1 in
        --trial) TRIAL=yes; shift; continue ;;
        --parts) PARTS=${2:-} ;;
        --rounds) ROUNDS=${2:-} ;;
        --rocketmq) BROKER=${2:-} ;;
        *) wrong "$1: unknown option (try --help)" ;;
    esac
    [ -n "${2:-}" ] || wrong "$1: no value"
    shift 2
done
NAMES="($(echo "$ALL" | tr , '|'))"
printf '%s\n' "$PARTS" | grep -Eqx "$NAMES(,$NAMES)*" || wrong "--parts: $PARTS (expected: some of $ALL)"
printf '%s\n' "$ROUNDS" | grep -Eqx '[1-9][0-9]{0,2}' || wrong "--rounds: $ROUNDS (expected: 1..999)"
case $BROKER in *,*) wrong "--rocketmq: $BROKER (expected: one broker)" ;; esac

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
trap 'exit 130' INT TERM HUP

# Figures of different hosts or options must not share a page.
SETUP="processors: $(nproc) x $(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | sed -n 1p)
java: $("${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>&1 | grep ' version ')
options: --rounds $ROUNDS --rocketmq $BROKER${TRIAL:+ --trial}"
mkdir -p "$OUT" || exit 1
if [ -f "$OUT/setup.txt" ] && [ "$(cat "$OUT/setup.txt")" != "$SETUP" ]; then
    wrong "$OUT has figures of another host or other options, see its setup.txt (expected: the same, or a new folder)"
fi
printf '%s\n' "$SETUP" >"$OUT/setup.txt" || exit 1

# size USUAL TINY
size() { if [ -n "$TRIAL" ]; then echo "$2"; else echo "$1"; fi; }

# compare SERVERS WORK WARM-UP SECONDS ROUNDS [OPTION...]
compare() {
    servers=$1 work=$2 warmup=$3 seconds=$4 rounds=$5
    shift 5
    "$HERE/servers.sh" "$OUT/$part" --short --rocketmq "$BROKER" --servers "$servers" --only "$work" --warmup "$(size "$warmup" 0)" \
        --seconds "$(size "$seconds" 1)" --rounds "$(size "$rounds" 1)" --scale "$(size 100 2)" "$@"
}

measure() {
    case $part in
        storm) compare gateway,hivemq storm 1 1 "$ROUNDS" ;;
        cluster) compare gateway storm 1 1 "$ROUNDS" --nodes 3 ;;
        service) compare gateway,sdk service-topic,service-p2p,service-topic-max 30 4 "$ROUNDS" ;;
        fleet) compare gateway,hivemq commands-stored,commands-stored-max,qos2-stored,telemetry,backlog,fanout 45 4 "$ROUNDS" ;;
        clients) compare gateway,hivemq,rabbitmq,mosquitto pairs,inflight,connect 30 2 "$ROUNDS" ;;
        amqp) compare gateway,rabbitmq amqp1 80 3 "$ROUNDS" ;;
        heap) compare gateway heap 0 1 1 ;;
        front)
            "$HERE/faults.sh" front --json --parts latency,second --receivers 200 --n "$(size 10000 200)" \
                --rate "$(size 1000 100)" --warmup "$(size 20 1)" --rounds "$(size 4 1)" --slice "$(size 3 1)"
            ;;
        kill) "$HERE/kill.sh" --json --rounds "$(size 20 1)" --max-up "$(size 5000 1000)" ;;
    esac
}

FAILED=''
for part in $(echo "$PARTS" | tr , ' '); do
    if [ -f "$OUT/$part/done" ]; then
        say "$part: finished earlier, $(cat "$OUT/$part/done")"
        continue
    fi
    say "$part ..."
    rm -rf "${OUT:?}/$part" && mkdir "$OUT/$part" || exit 1
    begin=$(date +%s)
    if measure >"$OUT/$part/output.txt" 2>"$OUT/$part/progress.txt"; then
        echo "at $(date -u '+%F %R') UTC, in $(($(date +%s) - begin)) s" >"$OUT/$part/done"
        say "$part: finished $(cat "$OUT/$part/done")"
    else
        FAILED="$FAILED $part"
        { grep '^FAULT' "$OUT/$part/output.txt"; tail -n 3 "$OUT/$part/progress.txt"; } >&2
        say "$part: failed, see $OUT/$part"
    fi
done

"$HERE/bench.sh" figures --results "$OUT" >&2 || exit 1
cat "$OUT/setup.txt" && echo && cat "$OUT/figures.md" || exit 1
[ -z "$FAILED" ] || die "failed:$FAILED. The same command repeats these parts"
