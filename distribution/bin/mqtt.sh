#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts and stops an MQTT gateway. "mqtt.sh help" describes the commands. Needs only a POSIX shell and Java.

usage() {
    cat <<'EOF'
usage: mqtt.sh check
       mqtt.sh start [--embedded [--nodes 3]] [--foreground]
       mqtt.sh stop | status | ready | restart [--embedded] | archive | help | --version
       mqtt.sh passwd [-f FILE] [-d] [--stdin] [--scram] USER
       mqtt.sh backup FILE | restore [--metadata-only] FILE

  check         checks whether the RocketMQ cluster in conf/ is ready for a gateway, and prints the commands for
                necessary changes; exit code 0 if no change is necessary, 1 otherwise; without NAMESRV_ADDR, it checks
                a trial that runs; in an installation of an earlier release, it also prints the steps of the upgrade
  start         starts the gateway, and returns when clients can connect; with clusterNodes, it also returns when the
                process has to wait for other nodes or RocketMQ, and prints for what
    --embedded    also starts a RocketMQ name server and broker on 127.0.0.1, for trials; opens WebSocket on port
                  8888 and AMQP on 5672 if they are free; other hosts can connect only with bindAddress and a login
    --nodes 3     with --embedded: starts a cluster of three nodes on this machine, with the MQTT ports 1883 to 1885;
                  stop, restart, status, ready, backup and restore then apply to all of them
    --foreground  does not return, logs to the terminal, and ends with exit code 0 after SIGTERM or Ctrl-C
                  (for containers and service managers)
  stop          stops the gateway, and returns when it has ended
  restart       stops and starts it, unless the configuration has a mistake
  status        shows the state of the gateway and its cluster; exit code 0 if the gateway runs, 3 otherwise
  ready         exit code 0 if clients can use the gateway, 1 if not, 3 if it does not run; a node is ready only
                after its member has got its vote
  archive       writes an archive of the loaded classes, with which the gateway starts faster (an AOT cache); for
                container images, since the first start does the same in the background
  passwd        adds a user for auth=file, or changes a password; a running gateway reads the change within seconds
    -f FILE       file of users (default: conf/users)
    -d            deletes the user
    --stdin       reads the password from the first line of the standard input
    --scram       lets the user log in with SCRAM-SHA-256 too
  backup        writes configuration, users, tokens, plug-ins and metadata to a new file; the gateway may be running
  restore       restores a backup while the gateway is stopped, and keeps what it replaces under another name
    --metadata-only  restores only the metadata

environment:
  MQTT_HOME             folder of conf/, logs/, data/ and run/ (default: the installation folder);
                        each gateway needs its own
  JAVA_HOME             Java 25 or later (default: java in PATH)
  MQTT_JAVA_OPTS        JVM options of the gateway (default: -Xms256m -Xmx1g)
  MQTT_START_TIMEOUT    seconds until a start fails (default: 60)
  MQTT_STOP_TIMEOUT     seconds until a stop kills the process (default: 60); set at the start too, it gives fronts more time to move clients
  MQTT_EMBEDDED_JAVA_OPTS, MQTT_EMBEDDED_NAMESRV_PORT, MQTT_EMBEDDED_BROKER_PORT
                        for the embedded RocketMQ (default: -Xms512m -Xmx512m, 9876, 10911); its broker also uses
                        the port two below (10909)
  MQTT_<KEY>            overrides a key in conf/, for example MQTT_MQTT_PORT=2883

exit codes: 2 wrong configuration, 3 port in use (status: not running), 4 name server or metadata not reachable,
            5 data folder in use or not writable, 64 wrong usage, 1 other errors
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
SCRIPT=mqtt.sh
ROLES="gateway gateway-trial embedded-trial embedded"
# shellcheck source=SCRIPTDIR/common.sh
. "$INSTALL/bin/common.sh"

EMBEDDED_DATA=$DATA/rocketmq

launch_main() {
    launch_part gateway "$INSTALL/lib/*:$HOME_DIR/ext/*" "${MQTT_JAVA_OPTS:--Xms256m -Xmx1g}" Gateway "$1"
}

# Sets port, and the variables of a gateway beside the embedded RocketMQ.
use_embedded() {
    port=${MQTT_EMBEDDED_NAMESRV_PORT:-9876}
    if running embedded; then
        port=$(arguments_of "$PID" | sed 's/.* --namesrv-port \([0-9]*\) .*/\1/') # the variable may have changed since its start
    fi
    # The gateway connects when this file exists. Before that, another RocketMQ may listen on the port.
    MQTT_EMBEDDED_READY_FILE=$(ready_file embedded)
    # With MQTT_EMBEDDED, the gateway takes the values of a trial: see the class Trial.
    export MQTT_EMBEDDED=yes MQTT_EMBEDDED_NAMESRV_PORT="$port" MQTT_EMBEDDED_READY_FILE
}

# Starts the embedded RocketMQ unless it runs. STARTED is then its process id; the caller has to wait for it, and to stop it when the gateway fails or ends.
start_embedded() {
    use_embedded
    if ! running embedded; then
        [ -d "$INSTALL/lib-embedded" ] || die "--embedded: $INSTALL/lib-embedded is missing (expected: the full distribution)"
        mkdir -p "$EMBEDDED_DATA" || die "cannot write to $DATA"
        # The messages are for this user alone. The mode of a mounted folder may be fixed.
        chmod go= "$EMBEDDED_DATA" 2>/dev/null || find "$EMBEDDED_DATA/." ! -name . -prune ! -type l -user "$(id -u)" -exec chmod go= {} +
        launch embedded "$INSTALL/lib-embedded/*" \
            "$ACCESS_OPTIONS $(common_options embedded) ${MQTT_EMBEDDED_JAVA_OPTS:--Xms512m -Xmx512m}" \
            -Dlogback.configurationFile="$(conf_file logback-embedded.xml)" \
            org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMqMain \
            --data "$EMBEDDED_DATA" \
            --namesrv-port "$port" \
            --broker-port "${MQTT_EMBEDDED_BROKER_PORT:-10911}" \
            --warm-up \
            --ready-file "$(ready_file embedded)"
        STARTED=$PID
    fi
}

if [ "${1:-}" = check ]; then
    [ $# -eq 1 ] || die "check: $2 (expected: no option; it checks the RocketMQ cluster that conf/ names)" 64
    # A user who names a cluster wants to know about that one, also beside a trial.
    if is_trial; then
        use_embedded
    fi
    # A large file of users needs more than the heap of other commands.
    run_java "$INSTALL/lib/*:$HOME_DIR/ext/*" -Xmx4g -Dlogback.configurationFile=logback-check.xml \
        org.apache.rocketmq.mqtt.launcher.check.CheckMain "$CONF" "$HOME_DIR"
elif [ "${1:-}" = passwd ]; then
    shift
    run_tool PasswdMain -f "$HOME_DIR/conf/users" "$@"
fi
# shellcheck source=SCRIPTDIR/inside-broker.sh
[ ! -f "$RUN/gateway.broker" ] || . "$INSTALL/bin/inside-broker.sh"
run_command "$@"
