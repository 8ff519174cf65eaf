# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# The commands of mqtt.sh for a cluster on one machine, which "start --embedded --nodes N" starts. This home has the embedded RocketMQ. Each node has a home
# in data/nodes, for which the script calls itself.

TRIAL_NODES=$DATA/nodes
EMBEDDED_DATA=$TRIAL_NODES/rocketmq # that of a single gateway belongs to other metadata

# The number of nodes that this home has started, or nothing.
started_nodes() { cat "$RUN/nodes" 2>/dev/null; }

# each_node COUNT FUNCTION [ARGUMENT...]: calls the function with node set to 1, 2, and so on
each_node() {
    node=1 last=$1
    shift
    while [ "$node" -le "$last" ]; do
        "$@"
        node=$((node + 1))
    done
}

at_node() { MQTT_HOME=$TRIAL_NODES/$node sh "$INSTALL/bin/mqtt.sh" "$@"; }

node_runs() { (HOME_DIR=$TRIAL_NODES/$node RUN=$TRIAL_NODES/$node/run && running gateway); }

# The entry of a node in clusterNodes.
node_address() {
    first=${MQTT_SELF_ADDRESS:-127.0.0.1:8081}
    printf '%s' "127.0.0.1:$((${first##*:} + node - 1))"
}

list_node() { list=$list${list:+,}$(node_address); }

# Starts a node in the background. Its ports follow those of the first node.
begin_node() {
    home=$TRIAL_NODES/$node
    mkdir -p "$home/logs" || die "cannot write to $TRIAL_NODES"
    rm -f "$home/conf" "$home/ext"
    if is_present "$HOME_DIR/conf"; then conf=$HOME_DIR/conf; else conf=$CONF; fi
    ln -s "$conf" "$home/conf" && ln -s "$HOME_DIR/ext" "$home/ext" || exit 1
    (
        MQTT_SELF_ADDRESS=$(node_address)
        export MQTT_EMBEDDED_NODE="$node" MQTT_SELF_ADDRESS MQTT_NODE_NAME="node-$node" MQTT_MQTT_PORT=$((${MQTT_MQTT_PORT:-1883} + node - 1)) \
            MQTT_EXPORTER_PORT=$((${MQTT_EXPORTER_PORT:-9090} + node - 1)) MQTT_CS_RPC_PORT=$((${MQTT_CS_RPC_PORT:-7001} + node - 1))
        [ "$node" -eq 1 ] || export MQTT_AMQP_PORT=off MQTT_MQTT_WS_PORT=off
        at_node start
    ) >"$home/logs/start.out" 2>&1 &
    starts="$starts $!"
}

# Waits until a node is ready. Its own start returns earlier if another node is slow.
await_node() {
    until grep -qs '^ready' "$TRIAL_NODES/$node/run/gateway.ready"; do
        if [ "$failure" -ne 0 ] || ! node_runs || [ "$(now)" -ge "$deadline" ]; then
            cat "$TRIAL_NODES"/*/logs/start.out >&2
            complain "the nodes did not start; more in $TRIAL_NODES/*/logs"
            stop_nodes >/dev/null
            [ "$failure" -ne 0 ] || failure=1
            exit "$failure"
        fi
        pause
    done
    say "node $node (pid $(cat "$TRIAL_NODES/$node/run/gateway.pid")) $(head -n 1 "$TRIAL_NODES/$node/run/gateway.ready")"
}

# Also starts the nodes of a running cluster that have ended.
start_nodes() {
    case $NODES in
        3 | 5) ;;
        *) die "--nodes: $NODES (expected: 3 or 5)" 64 ;;
    esac
    [ -n "$EMBEDDED" ] && [ -z "$FOREGROUND" ] || die "--nodes needs --embedded, and has no --foreground" 64
    for port in "${MQTT_MQTT_PORT:-1}" "${MQTT_EXPORTER_PORT:-1}" "${MQTT_CS_RPC_PORT:-1}" "$(printf '%s' "${MQTT_SELF_ADDRESS:-1}" | sed 's/.*://')"; do
        case $port in
            '' | *[!0-9]* | 0*) die "--nodes: port $port (expected: a number above 0, which the ports of the other nodes follow)" 2 ;;
        esac
    done
    if running gateway || { [ -z "$(started_nodes)" ] && running embedded; }; then
        die "a single gateway or its RocketMQ runs (pid $PID); stop it first"
    fi
    [ ! -d "$TRIAL_NODES/$((NODES + 1))" ] || die "--nodes: $NODES, but $TRIAL_NODES has more (expected: their number, or no such folder)" 2
    prepare
    mkdir -p "$TRIAL_NODES" || die "cannot write to $DATA"
    [ -s "$TRIAL_NODES/secret" ] || (umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$TRIAL_NODES/secret")
    say "starting RocketMQ and $NODES nodes; the logs of the nodes are in $TRIAL_NODES/*/logs"
    STARTED=''
    start_embedded
    PID=$STARTED
    [ -z "$STARTED" ] || await_ready embedded || exit "$CODE"
    say "$NODES" >"$RUN/nodes"
    list='' starts='' failure=0
    each_node "$NODES" list_node
    MQTT_CLUSTER_SECRET=$(cat "$TRIAL_NODES/secret")
    # With -Xshare, the nodes start no trial runs for archives of classes.
    export MQTT_CLUSTER_SECRET MQTT_CLUSTER_NODES="$list" MQTT_PEER_BIND_ADDRESS=127.0.0.1 MQTT_JAVA_OPTS="${MQTT_JAVA_OPTS:--Xms256m -Xmx1g} -Xshare:auto"
    each_node "$NODES" begin_node
    for start in $starts; do
        wait "$start" || failure=$?
    done
    deadline=$(($(now) + ${MQTT_START_TIMEOUT:-60}))
    each_node "$NODES" await_node
    grep -E '^(console|websocket|WARN|ERROR) ' "$TRIAL_NODES/1/run/gateway.ready"
    ln -sf "$TRIAL_NODES/1/run/gateway.ready" "$(ready_file gateway)" # for bin/mqttctl
}

stop_node() { at_node stop | sed "s/^/node $node: /"; }

stop_nodes() {
    each_node "$(started_nodes)" stop_node
    for role in $ROLES; do
        stop_role "$role"
    done
    rm -f "$RUN/nodes"
}

# Keeps the worst exit code in CODE.
ask_node() {
    answer=$(at_node "$1") || CODE=$(($? > CODE ? $? : CODE))
    say "node $node: $answer"
}

# Each node has the whole metadata, but one that has ended may have an old state.
back_up_nodes() {
    node=1
    until node_runs || [ ! -d "$TRIAL_NODES/$node" ]; do node=$((node + 1)); done
    [ -d "$TRIAL_NODES/$node" ] || node=1
    at_node backup "$@"
}

# The nodes share all other files, so only the first one restores these.
restore_nodes() {
    [ -z "$(started_nodes)" ] || die "the nodes of --nodes $(started_nodes) have not been stopped; stop them first" 5
    node=1
    at_node restore "$@" || return
    for word in "$@"; do
        [ ! -f "$word" ] || backup=$word
    done
    while [ -n "${backup:-}" ] && node=$((node + 1)) && [ -d "$TRIAL_NODES/$node" ]; do
        at_node restore --metadata-only "$backup" >/dev/null || return
        say "restored the metadata of node $node"
    done
}

# run_for_nodes COMMAND [ARGUMENT...]
run_for_nodes() {
    CODE=0
    case $1 in
        start)
            [ -n "$NODES$EMBEDDED" ] || die "the nodes of --nodes $(started_nodes) have not been stopped; stop them first"
            NODES=${NODES:-$(started_nodes)}
            start_nodes
            ;;
        restart)
            if [ -n "$(started_nodes)" ]; then
                NODES=${NODES:-$(started_nodes)} EMBEDDED=yes
                stop_nodes
            fi
            start_nodes
            ;;
        stop) stop_nodes ;;
        backup) shift && back_up_nodes "$@" || CODE=$? ;;
        restore) shift && restore_nodes "$@" || CODE=$? ;;
        status | ready)
            [ "$1" != status ] || embedded_status
            each_node "$(started_nodes)" ask_node "$1"
            ;;
    esac
    exit "$CODE"
}
