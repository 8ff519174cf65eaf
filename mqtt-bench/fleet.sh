#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Tests servers on this machine with a fleet of slow devices on bad links. See docs/internals/measuring.md.

usage() {
    cat <<'END'
usage: mqtt-bench/fleet.sh [--seed N] [--minutes N] [--devices N] [--heap SIZE] [--gateways N] [--out FOLDER] [...]
       mqtt-bench/fleet.sh --nodes 3 --kill [--over tls] [--user NAME --password TEXT] [...]
       mqtt-bench/fleet.sh --addresses HOST:PORT,... [--namesrv HOST:PORT] [--kill --kill-command TEXT --start-command TEXT] [...]

Starts gateways and an unmodified broker on free ports. Cars, meters, payment terminals, plugs and a hub exchange messages with
a backend, and all cars get a firmware. RocketMQ opens its port for replication on all addresses of the host.

  --out FOLDER            for report.txt, fleet.svg, history.log and the logs of the servers; by default a temporary one
  --distribution FOLDER   test this distribution, and build none
  --nodes 3 --kill        three equal nodes; each in turn is killed with "kill -9" and started again
  --addresses LIST        test nodes that run already. In the commands, %d is the number of a node and %h its host
  --server mosquitto      test mosquitto, which checks the checker
  others                  see "mqtt-bench/bench.sh mixed-fleet --help"

environment: JAVA_HOME, JAVA_OPTS of the load program
needs: Linux, a JDK (25 or later), Maven 3.10 or later, and more open files than devices (ulimit -n);
       openssl for nodes with TLS that it starts
exit code: 0 if all checks pass, 1 after a finding, 2 if the command line is wrong
END
}

BUILD=yes
OUT=''
previous=''
for argument in "$@"; do
    case "$previous $argument" in
        *' --help' | *' -h') usage; exit 0 ;;
        '--distribution '* | '--addresses '* | '--server mosquitto') BUILD='' ;;
        '--out '*) OUT=$argument ;;
    esac
    previous=$argument
done

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
[ -z "$BUILD" ] || build_gateway
[ -n "$OUT" ] || OUT=$(mktemp -d "${TMPDIR:-/tmp}/mqtt-fleet.XXXXXX") || die "cannot make a temporary folder"

# The load program shares the processors with the servers, and its pauses count as latency.
export JAVA_OPTS="${JAVA_OPTS:--XX:TieredStopAtLevel=1 -XX:+UseZGC -XX:-ZProactive -Xms1g -Xmx1g -XX:+AlwaysPreTouch}"
exec "$HERE/bench.sh" mixed-fleet --distribution "$DIST" --out "$OUT" "$@"
