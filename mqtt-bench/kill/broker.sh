# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# The server of "kill.sh --plugin": a name server, and a broker with the plug-in. kill.sh sets MQTT_HOME, DIST, ROCKETMQ,
# NAMESRV_PORT, BROKER_PORT, BROKER and SIGNALS.

# shellcheck source-path=SCRIPTDIR source=signal.sh
. "$(dirname "$0")/signal.sh"

OWN=$MQTT_HOME/rocketmq
START_SECONDS=180

# launch PART MAIN LINE OPTION...: returns when the process has printed this line. The output of each start is kept.
launch() {
    part=$1 main=$2 line=$3
    shift 3
    output=$MQTT_HOME/logs/$part-$(wc -l <"$OWN/kills" | tr -d ' ').txt
    : >"$output"
    # JAVA_OPT_EXT has several words.
    # shellcheck disable=SC2086
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$@" ${JAVA_OPT_EXT:-} \
        --add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.nio=ALL-UNNAMED \
        --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --add-opens=java.base/jdk.internal.ref=ALL-UNNAMED \
        -Duser.home="$OWN" -Djava.io.tmpdir="$OWN" -Drocketmq.home.dir="$OWN" -Dmqtt.logs="$MQTT_HOME/logs/$part" \
        -Dlogback.configurationFile="$OWN/conf/logback_$part.xml" \
        -cp "$DIST/broker-plugin/rocketmq-mqtt-plugin.jar:$ROCKETMQ/*" "org.apache.rocketmq.$part.$main" \
        -c "$OWN/conf/$part.conf" >"$output" 2>&1 </dev/null &
    pid=$!
    echo "$pid" >"$OWN/$part.pid"
    deadline=$(($(date +%s) + START_SECONDS))
    until grep -q "$line" "$output"; do
        if ! is_running "$pid" || grep -q '^MQTT gateway cannot start:' "$output" || [ "$(date +%s)" -gt "$deadline" ]; then
            tail "$output"
            echo "the $part did not start: see $output"
            exit 1
        fi
        sleep 0.3 2>/dev/null || sleep 1
    done
}

prepare() {
    mkdir -p "$OWN/conf" "$MQTT_HOME/logs" && : >"$OWN/kills" || exit 1
    for part in namesrv broker; do cp "$DIST/conf/logback-embedded.xml" "$OWN/conf/logback_$part.xml" || exit 1; done
    printf '%s\n' "listenPort=$NAMESRV_PORT" bindAddress=127.0.0.1 >"$OWN/conf/namesrv.conf"
    # A broker uses its port, the next one, and the one two below.
    printf '%s\n' enableLmq=true enableMultiDispatch=true brokerName=broker-a "namesrvAddr=127.0.0.1:$NAMESRV_PORT" \
        bindAddress=127.0.0.1 brokerIP1=127.0.0.1 brokerIP2=127.0.0.1 "listenPort=$((BROKER_PORT - 1))" \
        "haListenPort=$BROKER_PORT" "$BROKER" | tr , '\n' >"$OWN/conf/broker.conf"
}

case $1 in
    start)
        if [ ! -d "$OWN" ]; then
            prepare
            launch namesrv NamesrvStartup 'boot success' -Xmx128m
        fi
        export MQTT_AUTH=anonymous MQTT_BIND_ADDRESS=127.0.0.1
        launch broker BrokerStartup '^MQTT gateway ready' -Xmx1g
        ;;
    kill)
        read -r pid <"$OWN/broker.pid" || exit 1
        is_running "$pid" || { echo "the broker with pid $pid has ended by itself"; exit 1; }
        turn=$(($(wc -l <"$OWN/kills") % $(echo "$SIGNALS" | tr , '\n' | wc -l) + 1))
        signal=$(echo "$SIGNALS" | cut -d , -f "$turn")
        echo "$(date -u +%T) $signal" >>"$OWN/kills"
        end_process "$signal" "$pid" && rm "$OWN/broker.pid"
        ;;
    end)
        for file in "$OWN"/*.pid; do
            read -r pid <"$file" && is_running "$pid" && end_process KILL "$pid"
        done
        ;;
esac
