#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-data.sh CHECKOUT FILE.zip
#
# Writes a test resource for FormerDataTest: configuration and data of a gateway and its embedded RocketMQ, as a build stores them. CHECKOUT is a
# work tree of that build, made with "mvn package -DskipTests". This one must have compiled tests ("mvn test-compile"). Needs zip.
# PORTS may name four free ports.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) &&
    NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) &&
    FILE=$(CDPATH='' cd -P "$(dirname "${2:?the file to write}")" && pwd -P)/$(basename "$2") || exit 1
DIST=$OLD/distribution/target/rocketmq-mqtt
die() { echo "record-data.sh: $*" >&2; exit 1; }

WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-data.XXXXXX") || exit 1
WRITER=''
finish() {
    [ -z "$WRITER" ] || kill -9 "$WRITER" 2>/dev/null
    "$DIST/bin/mqtt.sh" stop
    rm -rf "$WORK"
}
trap finish EXIT
trap 'exit 130' INT TERM HUP

mkdir "$WORK/conf"
cat >"$WORK/conf/service.conf" <<'END'
auth=file
aclFile=conf/acl.conf
END
cat >"$WORK/conf/acl.conf" <<'END'
deny  both      topic=closed/#
allow both      user=device
allow subscribe user=guest topic=open/%c/#
END
# A test opens the sessions years later.
echo 'sessionExpirySeconds=2147483647' >"$WORK/conf/meta.conf"
export MQTT_HOME="$WORK"
printf 'secret\n' | "$DIST/bin/mqtt.sh" passwd --stdin device && printf 'other\n' | "$DIST/bin/mqtt.sh" passwd --stdin guest || exit 1

# Builds with mqttctl also have MQTT 5.0, shared groups, SCRAM, bans and tokens.
MQTT5=''
if [ -x "$DIST/bin/mqttctl" ]; then
    MQTT5=mqtt5
    echo 'snapshotEntries=100' >>"$WORK/conf/meta.conf"
    printf 'wonderland\n' | "$DIST/bin/mqtt.sh" passwd --stdin --scram alice || exit 1
fi

# Four words.
# shellcheck disable=SC2046,SC2086
set -- ${PORTS:-$("$OLD/mqtt-bench/bench.sh" ports 4)}
export MQTT_MQTT_PORT="$1" MQTT_EXPORTER_PORT="$2" MQTT_EMBEDDED_NAMESRV_PORT="$3" MQTT_EMBEDDED_BROKER_PORT="$4"
"$DIST/bin/mqtt.sh" start --embedded || exit 1

# serve MESSAGE: from a backend service
serve() {
    "$DIST/bin/example.sh" RocketMqProducer --namesrv "127.0.0.1:$MQTT_EMBEDDED_NAMESRV_PORT" --topic data --mqtt-topic data/x --payload "$1" || exit 1
}

java -cp "$NEW/distribution/target/test-classes:$NEW/mqtt-cs/target/test-classes:$NEW/mqtt-common/target/classes" \
    org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter "$MQTT_MQTT_PORT" "$MQTT5" >"$WORK/writer.out" &
WRITER=$!
until grep -q stored "$WORK/writer.out"; do
    kill -0 "$WRITER" 2>/dev/null || die "the clients failed (above)"
    sleep 0.1
done
if [ -n "$MQTT5" ]; then
    "$DIST/bin/mqttctl" bans add client outlaw --yes &&
        "$DIST/bin/mqttctl" bans add user mallory --until 2099-01-01T00:00:00Z --yes &&
        "$DIST/bin/mqttctl" bans add address 192.0.2.1 --yes &&
        "$DIST/bin/mqttctl" tokens create grafana --role viewer -o jsonl >"$WORK/token.json" || exit 1
    sed 's/.*"token":"\([^"]*\)".*/\1/' "$WORK/token.json" >"$WORK/viewer-token"
fi
serve 7
sleep 5 # the gateway files the message for its subscribers, and writes acknowledgements once a second

read -r gateway <"$WORK/run/gateway.pid" && kill -9 "$gateway" || die "the gateway did not run until the end"
serve 8
"$DIST/bin/mqtt.sh" stop || exit 1
kill -9 "$WRITER"
WRITER=''

mkdir "$WORK/rocketmq" && mv "$WORK/data/rocketmq" "$WORK/rocketmq/data" && rm -rf "$WORK/rocketmq/data/logs" || exit 1
rm -f "$FILE"
cd "$WORK" && zip -q -r -9 "$FILE" conf data rocketmq ${MQTT5:+viewer-token} && ls -l "$FILE"
