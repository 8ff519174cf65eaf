#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Kills the gateway under load repeatedly and counts lost and repeated messages. See docs/internals/measuring.md.

usage() {
    cat <<'END'
usage: mqtt-bench/kill.sh [--keep] [--client own|paho] [--rounds N] [--seed N] [--publishers N] [--subscribers N]
                          [--rate N] [--min-up MS] [--max-up MS] [...]
       mqtt-bench/kill.sh [--keep] --plugin [--rocketmq FOLDER] [--broker KEY=VALUE,...] [--signals NAME,...] [...]

Starts a gateway with an embedded RocketMQ in a temporary folder and on free ports of 127.0.0.1. Sessions publish and subscribe
at QoS 1 and 2. The gateway, but not RocketMQ, is killed with "kill -9" and started again; the seed chooses when. At the end,
acknowledged messages are compared with delivered ones.

  --keep       keep the folder with data and logs. It is always kept after a failure
  --plugin     restart an unmodified broker that contains the gateway. RocketMQ opens some ports on all addresses of the host
  --rocketmq   with --plugin: lib/ of a release of RocketMQ, in place of the libraries of the distribution
  --broker     with --plugin: further settings of the broker, for example storeType=defaultRocksDB
  --signals    with --plugin: they end the broker in turn; the default is TERM,KILL
  others       follow these; see "mqtt-bench/bench.sh kill --help"

environment: JAVA_HOME, MQTT_JAVA_OPTS and MQTT_<KEY> of the gateway, JAVA_OPT_EXT of the broker, JAVA_OPTS of the load program
needs: a JDK (25 or later) and Maven 3.10 or later
exit code: 0 if no acknowledged message is missing, none of QoS 2 arrived twice, and the order was kept
END
}

wrong() { printf 'kill.sh: %s\n' "$*" >&2; exit 2; }

KEEP='' PLUGIN='' ROCKETMQ='' BROKER='' SIGNALS=''
while :; do
    case ${1:-} in
        --help | -h) usage; exit 0 ;;
        --keep) KEEP=yes; shift; continue ;;
        --plugin) PLUGIN=yes; shift; continue ;;
        --rocketmq) ROCKETMQ=${2:-} ;;
        --broker) BROKER=${2:-} ;;
        --signals) SIGNALS=${2:-} ;;
        *) break ;;
    esac
    [ -n "${2:-}" ] || wrong "$1: no value"
    shift 2
done
[ -n "$PLUGIN" ] || [ -z "$ROCKETMQ$BROKER$SIGNALS" ] || wrong "--rocketmq, --broker and --signals need --plugin"
SIGNALS=${SIGNALS:-TERM,KILL}
printf '%s\n' "$SIGNALS" | grep -Eqx '(TERM|KILL)(,(TERM|KILL))*' ||
    wrong "--signals: $SIGNALS (expected: TERM and KILL, with commas)"
[ -z "$ROCKETMQ" ] || ls "$ROCKETMQ"/rocketmq-broker-*.jar >/dev/null 2>&1 ||
    wrong "--rocketmq: $ROCKETMQ (expected: a folder with rocketmq-broker-VERSION.jar)"

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
build_gateway

PORTS=$("$HERE/bench.sh" ports 4) || die "no free ports"
# PORTS has four words.
# shellcheck disable=SC2086
set -- $PORTS "$@"
export MQTT_MQTT_PORT="$1" MQTT_EXPORTER_PORT="$2"
NAMESRV_PORT=$3 BROKER_PORT=$4
shift 4

WORK=$(mktemp -d "${TMPDIR:-/tmp}/mqtt-kill.XXXXXX") || die "cannot make a temporary folder"
export MQTT_HOME="$WORK"
cp -R "$DIST/conf" "$WORK/conf" || die "cannot copy $DIST/conf"

if [ -n "$PLUGIN" ]; then
    export DIST NAMESRV_PORT BROKER_PORT BROKER SIGNALS ROCKETMQ="${ROCKETMQ:-$DIST/lib-embedded}"
    export SERVER="$HERE/kill/broker.sh"
else
    export MQTT="$DIST/bin/mqtt.sh" MQTT_EMBEDDED_NAMESRV_PORT="$NAMESRV_PORT" MQTT_EMBEDDED_BROKER_PORT="$BROKER_PORT"
    export SERVER="$HERE/kill/gateway.sh"
fi

finish() {
    code=$?
    trap - EXIT INT TERM HUP
    sh "$SERVER" end >/dev/null 2>&1
    if [ "$code" -ne 0 ] || [ -n "$KEEP" ]; then
        say "kept: $WORK (logs/, data/, conf/)"
    else
        rm -rf "$WORK"
    fi
    exit "$code"
}
trap finish EXIT
trap 'exit 130' INT TERM HUP

sh "$SERVER" start >&2 || die "the gateway did not start (above)"

# The shell of the load program expands SERVER.
# shellcheck disable=SC2016
"$HERE/bench.sh" kill --port "$MQTT_MQTT_PORT" --kill-command 'sh "$SERVER" kill' --start-command 'sh "$SERVER" start' "$@"
