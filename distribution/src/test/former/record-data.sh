#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-data.sh CHECKOUT FILE.zip
#
# Writes a test resource for FormerDataTest: configuration and data of a gateway and its embedded RocketMQ, as a build stores them. From
# format 4 on, it also has a backup. CHECKOUT is a work tree of that build, made with ./build.sh or "mvn package -DskipTests". This one
# must have compiled tests ("mvn test-compile"). Needs zip.
# PORTS may name four free ports.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) &&
    NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) &&
    FILE=$(CDPATH='' cd -P "$(dirname "${2:?the file to write}")" && pwd -P)/$(basename "$2") || exit 1
DIST=$OLD/distribution/target/rocketmq-mqtt
die() { echo "record-data.sh: $*" >&2; exit 1; }

WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-data.XXXXXX") || exit 1
WRITER='' LAST_WRITER=''
finish() {
    [ -z "$LAST_WRITER" ] || kill -9 "$LAST_WRITER" 2>/dev/null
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
WRITERS=$NEW/distribution/target/test-classes:$NEW/mqtt-cs/target/test-classes:$NEW/mqtt-common/target/test-classes:$NEW/mqtt-common/target/classes

# Builds with tenants have format 4.
FLEETS=''
if [ -n "$MQTT5" ] && "$DIST/bin/mqttctl" help | grep -q 'tenants add'; then FLEETS=yes; fi

# Builds with bridges that relay have format 5.
FORMAT_5=''
if [ -n "$FLEETS" ] && "$DIST/bin/mqttctl" help | grep -q -e --relay; then FORMAT_5=yes; fi

# write_fleet STEP [PORT]
write_fleet() {
    java -cp "$WRITERS:$DIST/lib/*" org.apache.rocketmq.mqtt.launcher.e2e.FormerFleetWriter "$MQTT_MQTT_PORT" "$@" || exit 1
}

ctl() { "$DIST/bin/mqttctl" "$@" --yes || exit 1; }

if [ -n "$FLEETS" ]; then
    # Only a broker with light queues in files needs buckets. compatibleWith=2 starts such a broker, and it outlives that gateway.
    export MQTT_AMQP_PORT=off
    MQTT_COMPATIBLE_WITH=2 "$DIST/bin/mqtt.sh" start --embedded || exit 1
    read -r gateway <"$WORK/run/gateway.pid" && kill "$gateway" || exit 1
    while kill -0 "$gateway" 2>/dev/null; do sleep 0.1; done
    MQTT_MAX_FILE_LIGHT_QUEUES=100 "$DIST/bin/mqtt.sh" start --embedded || exit 1
    write_fleet buckets "$MQTT_EXPORTER_PORT"
    "$DIST/bin/mqtt.sh" stop || exit 1
    export MQTT_AMQP_PORT=0
fi
"$DIST/bin/mqtt.sh" start --embedded || exit 1

if [ -n "$FLEETS" ]; then
    ctl tenants add acme --serverNames acme.example.com
    ctl tenants limit acme sessions 1
    ctl tenants limit acme message_rate 2000
    ctl --tenant acme users add anna secret
    printf 'allow both user=anna topic=data/#\ndeny both\n' >"$WORK/rules"
    ctl --tenant acme rules set "$WORK/rules"
    ctl tenants add idle
    ctl --tenant idle users add anna secret
    ctl tenants suspend idle
    ctl users add carol secret
    echo 'allow both user=carol topic=carol/#' >"$WORK/rules"
    ctl rules set "$WORK/rules"
    ctl quotas set carol sessions 1
    ctl operators add olga 'the password of olga' --role operator
    ctl forwards save audit "http://127.0.0.1:$MQTT_EXPORTER_PORT/unused" 'unused/#' --mode binary
    write_fleet sessions "$(sed -n 's/.*amqp:\/\/[0-9.]*:\([0-9]*\).*/\1/p' "$WORK/run/gateway.ready")"
fi

if [ -n "$FORMAT_5" ]; then
    # A partial rule makes the metadata keep the replaced rules.
    printf '%s\n' 'allow subscribe user=carol client~=^meter-[0-9]+$ topic=meters/#' 'allow partial user=erin' >>"$WORK/rules"
    ctl rules set "$WORK/rules"
    ctl forwards bridge relay "mqtt://127.0.0.1:$MQTT_MQTT_PORT" 'out:unused/#' --relay --no-queueQos0
fi

# await_stored FILE PID: until the writer with this output has stored its data
await_stored() {
    until grep -q stored "$1"; do
        kill -0 "$2" 2>/dev/null || die "the clients failed (above)"
        sleep 0.1
    done
}

# serve MESSAGE: from a backend service
serve() {
    "$DIST/bin/example.sh" RocketMqProducer --namesrv "127.0.0.1:$MQTT_EMBEDDED_NAMESRV_PORT" --topic data --mqtt-topic data/x --payload "$1" || exit 1
}

java -cp "$WRITERS" org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter "$MQTT_MQTT_PORT" "$MQTT5" >"$WORK/writer.out" &
WRITER=$!
await_stored "$WORK/writer.out" "$WRITER"
if [ -n "$FORMAT_5" ]; then
    mkfifo "$WORK/to-kill" || exit 1
    java -cp "$WRITERS" org.apache.rocketmq.mqtt.launcher.e2e.FormerFormat5Writer "$MQTT_MQTT_PORT" "$WORK/to-kill" >"$WORK/last-writer.out" &
    LAST_WRITER=$!
    await_stored "$WORK/last-writer.out" "$LAST_WRITER"
fi
if [ -n "$MQTT5" ]; then
    "$DIST/bin/mqttctl" bans add client outlaw --yes &&
        "$DIST/bin/mqttctl" bans add user mallory --until 2099-01-01T00:00:00Z --yes &&
        "$DIST/bin/mqttctl" bans add address 192.0.2.1 --yes &&
        "$DIST/bin/mqttctl" tokens create grafana --role viewer -o jsonl >"$WORK/token.json" || exit 1
    sed 's/.*"token":"\([^"]*\)".*/\1/' "$WORK/token.json" >"$WORK/viewer-token"
fi
[ -z "$FLEETS" ] || write_fleet delayed
serve 7
sleep 5 # the gateway files the message for its subscribers, and writes acknowledgements once a second
[ -z "$FLEETS" ] || "$DIST/bin/mqtt.sh" backup "$WORK/backup.zip" || exit 1

read -r gateway <"$WORK/run/gateway.pid" && kill -0 "$gateway" || die "the gateway did not run until the end"
if [ -n "$FORMAT_5" ]; then
    echo "$gateway" >"$WORK/to-kill" && wait "$LAST_WRITER" || die "the clients failed (above)"
    LAST_WRITER=''
else
    kill -9 "$gateway"
fi
serve 8
"$DIST/bin/mqtt.sh" stop || exit 1
kill -9 "$WRITER"
WRITER=''

mkdir "$WORK/rocketmq" && mv "$WORK/data/rocketmq" "$WORK/rocketmq/data" && rm -rf "$WORK/rocketmq/data/logs" || exit 1
rm -f "$FILE"
cd "$WORK" && zip -q -r -9 "$FILE" conf data rocketmq ${MQTT5:+viewer-token} ${FLEETS:+backup.zip} && ls -l "$FILE"
