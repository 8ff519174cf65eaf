# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# The server of kill.sh: a gateway beside an embedded RocketMQ. kill.sh sets MQTT and MQTT_HOME.

# shellcheck source-path=SCRIPTDIR source=signal.sh
. "$(dirname "$0")/signal.sh"

case $1 in
    start) "$MQTT" start --embedded ;;
    kill)
        read -r pid <"$MQTT_HOME/run/gateway.pid" || exit 1
        "$MQTT" status | grep -q "gateway: running (pid $pid)" ||
            { echo "no gateway with pid $pid is running: it ended by itself"; exit 1; }
        end_process KILL "$pid"
        ;;
    end) "$MQTT" stop ;;
esac
