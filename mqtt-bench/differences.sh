#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Runs generated client programs on the gateway and on mosquitto. See docs/reference/differences.md.

usage() {
    cat <<'END'
usage: mqtt-bench/differences.sh [--programs N] [--seed N] [--gateways 2] [--front | --move] [--races | --program TEXT] [...]
       (mqtt-bench/bench.sh differences --help lists all options)

Starts mosquitto and a gateway with an embedded RocketMQ in a temporary folder, runs each program on both, and compares what
the clients receive. With --gateways 2 it starts a cluster on 127.0.0.0/8, which needs Linux. A failed program is made as small
as possible, and printed with the command that repeats it. With --front the clients connect through a front; with --move they
also move after each packet. With --races the clients act at the same time, and final states and causal order are checked.

environment: JAVA_HOME, JAVA_OPTS of the clients
needs: mosquitto, a JDK (25 or later) and Maven 3.10 or later
exit code: 0 if docs/reference/differences.md lists all differences that were found
END
}

case ${1:-} in
    --help | -h) usage; exit 0 ;;
esac

HERE=$(CDPATH='' cd -P "$(dirname "$0")" && pwd -P) || exit 1
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$HERE/common.sh"
build_gateway

make_work mqtt-differences "logs of the servers"

"$HERE/bench.sh" differences --distribution "$DIST" --work "$WORK" "$@"
