#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts and stops a front. "front.sh help" describes the commands. Needs only a POSIX shell and Java.

usage() {
    cat <<'EOF'
usage: front.sh start [--foreground]
       front.sh stop | status | ready | restart | help | --version

A front holds the connections of MQTT clients, so that gateways can restart without disconnecting them.

  start         starts the front, and returns when it listens; its gateways may start later
    --foreground  does not return, logs to the terminal, and ends with exit code 0 after SIGTERM or Ctrl-C
                  (for containers and service managers)
  stop          disconnects the clients gradually, and returns when the front has ended; the wills of clients that
                return within drainWillDelaySeconds of the gateways are not published
  status        shows the state of the front and its gateways; exit code 0 if it runs, 3 otherwise
  ready         exit code 0 if a gateway is ready or clients may still wait for one, 1 if not, 3 if it does not run

Set frontGateways and frontSecret in conf/service.conf; gateways need frontLinkPort and the same frontSecret.

environment:
  MQTT_HOME             folder of conf/, logs/ and run/ (default: the installation folder);
                        each front needs its own, and may share it with a gateway
  JAVA_HOME             Java 25 or later (default: java in PATH)
  MQTT_FRONT_JAVA_OPTS  JVM options of the front (default: -Xms64m -Xmx512m)
  MQTT_START_TIMEOUT    seconds until a start fails (default: 60)
  MQTT_STOP_TIMEOUT     seconds until a stop kills the process (default: 60)
  MQTT_<KEY>            overrides a key in conf/, for example MQTT_FRONT_GATEWAYS=10.0.0.1:7002

exit codes: 2 wrong configuration, 3 port in use (status: not running), 64 wrong usage, 1 other errors
EOF
}

# The installation folder is above the folder of this script. The script may be called through symbolic links.
file=$0
while [ -L "$file" ]; do
    link=$(readlink "$file") || exit 1
    case $link in
        /*) file=$link ;;
        *) file=$(dirname "$file")/$link ;;
    esac
done
INSTALL=$(CDPATH='' cd -P "$(dirname "$file")/.." && pwd -P) || exit 1
SCRIPT=front.sh
ROLES=front
# shellcheck source=SCRIPTDIR/common.sh
. "$INSTALL/bin/common.sh"

launch_main() {
    launch_part front "$INSTALL/lib/*" "${MQTT_FRONT_JAVA_OPTS:--Xms64m -Xmx512m}" FrontMain "$1"
}

case ${1:-} in
    backup | restore | archive) die "$1 is not a command of a front, which stores nothing (expected: mqtt.sh $1)" 64 ;;
esac
run_command "$@" || exit
case $1 in
    start | restart)
        show_page front /readyz >/dev/null 2>&1 || say "WARN no gateway is ready yet, so clients must wait; \"$SCRIPT status\" shows why"
        ;;
esac
