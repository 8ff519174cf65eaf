#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: commands.sh CHECKOUT
#
# Prints what the scripts of a work tree offer: each command with its exit code, and each environment variable with its
# default. A small script takes the place of Java, so that nothing else is started.

ROOT=$(CDPATH='' cd -P "$1" && pwd -P) || exit 1
WORK=$(mktemp -d "${TMPDIR:-/tmp}/commands.XXXXXX") || exit 1
trap 'rm -rf "$WORK"' EXIT
mkdir -p "$WORK/bin" "$WORK/conf" "$WORK/lib-embedded" "$WORK/java/bin" && cp "$ROOT"/distribution/bin/* "$WORK/bin" || exit 1

# It becomes ready and ends on a signal as Java does. With JAVA_FAILS it ends with that exit code.
cat >"$WORK/java/bin/java" <<'END'
#!/bin/sh
[ "$1" != -version ] || { echo 'openjdk version "25.0.1"' >&2; exit; }
[ -z "$JAVA_FAILS" ] || exit "$JAVA_FAILS"
for word in "$@"; do
    [ "$last" != --ready-file ] || ready=$word
    last=$word
done
[ -n "$ready" ] || exit 0
sleep 600 &
trap 'kill $!; exit 143' TERM
echo 'ready: mqtt tcp://127.0.0.1:1, admin http://127.0.0.1:1, rocketmq 127.0.0.1:1' >"$ready"
wait
END
chmod +x "$WORK/java/bin/java"

for name in $(env | sed -n 's/^\(MQTT_[A-Z_]*\)=.*/\1/p'); do unset "$name"; done
export JAVA_HOME="$WORK/java" JAVA_FAILS=''

# try STATE SCRIPT WORD...
try() {
    state=$1 script=$2
    shift 2
    "$WORK/bin/$script" "$@" >"$WORK/output" 2>&1 </dev/null
    echo "$state: $script${*:+ $*}: exit code $?"
}

# The same for a command that some releases lack: it is listed only if it succeeds.
try_if_offered() {
    try "$@" | grep ': exit code 0$'
}

# A script that stays, as in a container, ends when it is told to.
try_foreground() {
    "$WORK/bin/$1" start --foreground >"$WORK/output" 2>&1 </dev/null &
    pid=$!
    until [ -s "$WORK/run/$2.ready" ] || ! kill -0 "$pid" 2>/dev/null; do sleep 0.02; done
    kill "$pid"
    wait "$pid"
    echo "SIGTERM: $1 start --foreground: exit code $?"
}

# try_all SCRIPT ROLE
try_all() {
    for words in '' help --help -h begin 'start --other' stop status ready; do
        # shellcheck disable=SC2086
        try stopped "$1" $words
    done
    JAVA_FAILS=5
    try "Java ends with 5" "$1" start
    try "Java ends with 5" "$1" start --foreground
    JAVA_FAILS=''
    for words in start status ready restart stop; do
        try running "$1" $words
    done
    try_foreground "$1" "$2"
    try_if_offered stopped "$1" --version
}

try_all mqtt.sh gateway
for words in 'start --embedded' 'restart --embedded' stop 'passwd -f users -d --stdin alice'; do
    # shellcheck disable=SC2086
    try embedded mqtt.sh $words
done
for words in 'start --embedded --nodes 3' status ready stop; do
    # shellcheck disable=SC2086
    try_if_offered nodes mqtt.sh $words
done
try_all meta.sh meta
[ ! -f "$WORK/bin/front.sh" ] || try_all front.sh front
for words in 'mqtt.sh check' 'mqtt.sh backup FILE' 'mqtt.sh restore FILE' 'meta.sh backup FILE' \
    'meta.sh restore FILE' 'meta.sh members' 'mqttctl status' 'mqttctl --version' 'mqadmin clusterList' 'example.sh --version'; do
    # shellcheck disable=SC2086
    try_if_offered stopped $words
done
try stopped example.sh
for program in $(sed 's/\[.*//' "$WORK/output" | grep -oE '[A-Z][a-z]+[A-Z][A-Za-z]+'); do
    try stopped example.sh "$program" --help
done

for script in build.sh quickstart.sh $(cd "$ROOT" && find mqtt-bench/*.sh -perm -100); do
    [ -f "$ROOT/$script" ] || continue
    sh "$ROOT/$script" --help >"$WORK/output" 2>&1
    echo "stopped: $script --help: exit code $?"
done

grep -ohE '\$\{?(MQTT_[A-Z_]+|JAVA_HOME|JAVA_OPTS)(:-[^}]+)?' "$ROOT"/distribution/bin/* "$ROOT"/mqtt-bench/bench.sh |
    sed 's/^[${]*/variable /; s/:-/=/' |
    sed -e 's/=\$.*//' -e 's/=1$//' | sort -u # a computed value is no default, nor is the 1 that lets a check pass
