#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-data.sh CHECKOUT FILE.zip [FORMAT]
#
# Writes a test resource for FormerDataTest: configuration, data and a backup of a gateway, and the data of its embedded RocketMQ, as a
# release stores them. The gateway is killed while clients are connected. With FORMAT, it has compatibleWith=FORMAT, and its tables
# lose their latest entries, as in a power failure.
#
# CHECKOUT is a work tree of that release, made with ./build.sh. This one must have compiled tests ("mvn test-compile"). Needs zip.
# PORTS may name four free ports. The recorded bridge has the first, so choose one that the system does not assign.
# FORWARD_MODE may name another mode for two forwards; the recordings of 7b9975c0 have "legacy".

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) &&
    NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) &&
    FILE=$(CDPATH='' cd -P "$(dirname "${2:?the file to write}")" && pwd -P)/$(basename "$2") || exit 1
FORMAT=${3:-}
DIST=$OLD/distribution/target/rocketmq-mqtt
WRITERS=$NEW/distribution/target/test-classes:$NEW/mqtt-cs/target/test-classes:$NEW/mqtt-common/target/test-classes:$NEW/mqtt-common/target/classes
E2E=org.apache.rocketmq.mqtt.launcher.e2e

die() { echo "record-data.sh: $*" >&2; exit 1; }
mqtt() { "$DIST/bin/mqtt.sh" "$@" || exit 1; }
ctl() { "$DIST/bin/mqttctl" "$@" --yes || exit 1; }

# write CLASS [ARGUMENT...]: runs a writer to its end
write() {
    class=$1
    shift
    java -cp "$WRITERS:$DIST/lib/*" "$E2E.$class" "$MQTT_MQTT_PORT" "$@" || exit 1
}

# await PID COMMAND...: until the command succeeds, for as long as the process runs
await() {
    pid=$1
    shift
    until "$@"; do
        kill -0 "$pid" 2>/dev/null || die "a process has ended before this was true: $*"
        sleep 0.1
    done
}

# serve MESSAGE: from a backend service
serve() {
    "$DIST/bin/example.sh" RocketMqProducer --namesrv "127.0.0.1:$MQTT_EMBEDDED_NAMESRV_PORT" --topic data --mqtt-topic data/x --payload "$1" || exit 1
}

WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-data.XXXXXX") || exit 1
export MQTT_HOME="$WORK"
BROKER='' WRITER='' LAST_WRITER=''
finish() {
    for pid in $LAST_WRITER $WRITER $BROKER; do kill -9 "$pid" 2>/dev/null; done
    "$DIST/bin/mqtt.sh" stop
    rm -rf "$WORK"
}
trap finish EXIT
trap 'exit 130' INT TERM HUP

# Four words.
# shellcheck disable=SC2046,SC2086
set -- ${PORTS:-$("$OLD/mqtt-bench/bench.sh" ports 4)}
export MQTT_MQTT_PORT="$1" MQTT_EXPORTER_PORT="$2" MQTT_EMBEDDED_NAMESRV_PORT="$3" MQTT_EMBEDDED_BROKER_PORT="$4"
export MQTT_AMQP_PORT=0 MQTT_MQTT_WS_PORT=off
export MQTT_JAVA_OPTS='-Xmx512m -Xshare:auto' # no trial run for an archive of classes

# The shipped configuration, with users and rules.

cp -R "$DIST/conf" "$WORK/conf" || exit 1
printf '%s\n' auth=file aclFile=conf/acl.conf ${FORMAT:+"compatibleWith=$FORMAT"} >>"$WORK/conf/service.conf"
# A test opens the sessions years later.
printf '%s\n' sessionExpirySeconds=2147483647 snapshotEntries=100 >>"$WORK/conf/meta.conf"
cat >"$WORK/conf/acl.conf" <<'END'
deny  both      topic=closed/#
allow both      user=device
allow subscribe user=guest topic=open/%c/#
END
echo secret | mqtt passwd --stdin device && echo other | mqtt passwd --stdin guest && echo wonderland | mqtt passwd --stdin --scram alice || exit 1

# Messages in a bucket. A broker with light queues in files needs buckets only while it is full, and mqtt.sh starts no such broker.

java --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx512m -Duser.home="$WORK" -Dmqtt.logs="$WORK/logs" \
    -Dlogback.configurationFile="$WORK/conf/logback-embedded.xml" -cp "$DIST/lib-embedded/*" \
    org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMqMain --data "$WORK/data/rocketmq" --set combineCQUseRocksdbForLmq=false \
    --namesrv-port "$MQTT_EMBEDDED_NAMESRV_PORT" --broker-port "$MQTT_EMBEDDED_BROKER_PORT" --ready-file "$WORK/broker-ready" &
BROKER=$!
await "$BROKER" test -e "$WORK/broker-ready"
MQTT_NAMESRV_ADDR=127.0.0.1:$MQTT_EMBEDDED_NAMESRV_PORT MQTT_BIND_ADDRESS=127.0.0.1 MQTT_MAX_FILE_LIGHT_QUEUES=100 \
    "$DIST/bin/mqtt.sh" start || exit 1
write FormerFleetWriter buckets "$MQTT_EXPORTER_PORT"
mqtt stop
kill "$BROKER" && wait "$BROKER"
BROKER=''

# What operators store.

mqtt start --embedded
ctl tenants add acme --serverNames acme.example.com
ctl tenants limit acme sessions 1
ctl tenants limit acme message_rate 2000
ctl --tenant acme users add anna secret
printf '%s\n' 'allow both user=anna topic=data/#' 'deny both' >"$WORK/rules"
ctl --tenant acme rules set "$WORK/rules"
ctl tenants add idle
ctl --tenant idle users add anna secret
ctl tenants suspend idle
ctl users add carol secret
echo 'allow both user=carol topic=carol/#' >"$WORK/rules"
ctl rules set "$WORK/rules"
# A partial rule makes the metadata keep the replaced rules.
printf '%s\n' 'allow subscribe user=carol client~=^meter-[0-9]+$ topic=meters/#' 'allow partial user=erin' >>"$WORK/rules"
ctl rules set "$WORK/rules"
ctl quotas set carol sessions 1
ctl operators add olga 'the password of olga' --role operator
ctl bans add client outlaw
ctl bans add user mallory --until 2099-01-01T00:00:00Z
ctl bans add address 192.0.2.1
"$DIST/bin/mqttctl" tokens create grafana --role viewer -o jsonl >"$WORK/token.json" || exit 1
sed 's/.*"token":"\([^"]*\)".*/\1/' "$WORK/token.json" >"$WORK/viewer-token"
RECEIVER=http://127.0.0.1:$MQTT_EXPORTER_PORT/unused
ctl forwards save audit "$RECEIVER" 'unused/#' --mode binary
ctl forwards save single "$RECEIVER" 'unused/single' --batchSize 1 --mode "${FORWARD_MODE:-structured}"
ctl forwards save several "$RECEIVER" 'unused/several' --batchSize 20 --mode "${FORWARD_MODE:-batched}"
ctl forwards bridge relay "mqtt://127.0.0.1:$MQTT_MQTT_PORT" 'out:unused/#' --relay --no-queueQos0

# What clients and a service store.

write FormerFleetWriter sessions "$(sed -n 's/.*amqp:\/\/[0-9.]*:\([0-9]*\).*/\1/p' "$WORK/run/gateway.ready")"
write FormerFormat6Writer
java -cp "$WRITERS" "$E2E.FormerDataWriter" "$MQTT_MQTT_PORT" >"$WORK/writer.out" &
WRITER=$!
await "$WRITER" grep -qs stored "$WORK/writer.out"
mkfifo "$WORK/to-kill" || exit 1
java -cp "$WRITERS" "$E2E.FormerFormat5Writer" "$MQTT_MQTT_PORT" "$WORK/to-kill" >"$WORK/last-writer.out" &
LAST_WRITER=$!
await "$LAST_WRITER" grep -qs stored "$WORK/last-writer.out"
write FormerFleetWriter delayed
serve 7
sleep 5 # the gateway files the message for its subscribers, and writes acknowledgements once a second
mqtt backup "$WORK/backup.zip"

# The last writer kills the gateway.

read -r gateway <"$WORK/run/gateway.pid" && kill -0 "$gateway" || die "the gateway did not run until the end"
echo "$gateway" >"$WORK/to-kill" && wait "$LAST_WRITER" || die "the clients failed (above)"
LAST_WRITER=''
serve 8
mqtt stop
if [ -n "$FORMAT" ]; then
    # Only the Raft log is synced with each entry. The write-ahead log of the tables is not.
    for log in "$WORK"/data/meta/state/*.log; do : >"$log"; done
fi

mkdir "$WORK/rocketmq" && mv "$WORK/data/rocketmq" "$WORK/rocketmq/data" && rm -rf "$WORK/rocketmq/data/logs" || exit 1
rm -f "$FILE"
cd "$WORK" && zip -q -r -9 "$FILE" conf data rocketmq viewer-token backup.zip && ls -l "$FILE"
