# SPDX-License-Identifier: Apache-2.0
#
# usage: record-served.sh CHECKOUT
#
# Prints the metrics and pages that a single gateway of a build serves, for record-lists.sh. The gateway has the settings
# of GatewayExtension: no authentication and no AMQP. PORTS may name four free ports.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1
DIST=$OLD/distribution/target/rocketmq-mqtt

# Four words.
# shellcheck disable=SC2046,SC2086
set -- ${PORTS:-$("$OLD/mqtt-bench/bench.sh" ports 4)}
export MQTT_MQTT_PORT="${1:?four ports}" MQTT_EXPORTER_PORT="$2" MQTT_EMBEDDED_NAMESRV_PORT="$3" MQTT_EMBEDDED_BROKER_PORT="$4"
[ ! -d "$OLD/mqtt-amqp" ] || export MQTT_AMQP_PORT=off

MQTT_HOME=$(mktemp -d "${TMPDIR:-/tmp}/record-served.XXXXXX") && mkdir "$MQTT_HOME/conf" || exit 1
export MQTT_HOME
trap '"$DIST/bin/mqtt.sh" stop >&2; rm -rf "$MQTT_HOME"' EXIT
trap 'exit 130' INT TERM HUP

"$DIST/bin/mqtt.sh" start --embedded >&2 || exit 1
sleep 5 # some metrics appear after the first contact with the broker
ADMIN_URL=http://127.0.0.1:$MQTT_EXPORTER_PORT java -cp "$DIST/lib/*:$NEW/distribution/target/test-classes:$NEW/mqtt-common/target/test-classes" \
    org.apache.rocketmq.mqtt.common.file.FormerList org.apache.rocketmq.mqtt.launcher.e2e.FormerMonitoringTest
