#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# The quick build: only what runs, and only if sources have changed. "mvn -B verify" has the checks, tests and archives.

usage() {
    cat <<'END'
usage: ./build.sh [--needed] [bench | simulation]

Builds the gateway in distribution/target/rocketmq-mqtt, without checks, tests and archives.

  --needed   builds nothing; the exit code is 0 if sources have changed since the last build
  bench      builds mqtt-bench instead, and prints the folder with its classes/ and lib/
  simulation the same for mqtt-simulation

needs: a JDK, 25 or later (PATH or JAVA_HOME), and Maven 3.10 or later
END
}

say() { printf '%s\n' "$*" >&2; }
die() { say "build.sh: $*"; exit 1; }

ONLY_ASK='' PART=gateway
for argument in "$@"; do
    case $argument in
        --needed) ONLY_ASK=yes ;;
        bench | simulation) PART=$argument ;;
        --help | -h) usage; exit 0 ;;
        *) usage >&2; exit 64 ;;
    esac
done
CDPATH='' cd -P "$(dirname "$0")" || exit 1

# FULL is the last file that the full build writes, and RESULT must exist after either build.
if [ "$PART" = gateway ]; then
    MODULE=distribution FULL='distribution/target/rocketmq-mqtt-*.tar.gz' RESULT=distribution/target/rocketmq-mqtt/lib
    SOURCES='conf docs distribution/bin' MODULES='mqtt-common mqtt-embedded mqtt-ds mqtt-cs mqtt-amqp mqtt-meta mqtt-api mqtt-example distribution'
elif [ "$PART" = simulation ]; then
    MODULE=mqtt-simulation FULL='mqtt-simulation/target/mqtt-simulation-*.jar' RESULT=mqtt-simulation/target
    SOURCES=mqtt-common/src/test MODULES='mqtt-common mqtt-ds mqtt-cs mqtt-amqp mqtt-meta mqtt-api distribution mqtt-simulation'
else
    MODULE=mqtt-bench FULL='mqtt-bench/target/mqtt-bench-*.jar' RESULT=mqtt-bench/target
    SOURCES=mqtt-common/src/test MODULES='mqtt-common mqtt-ds mqtt-cs mqtt-meta mqtt-bench'
fi
for module in $MODULES; do
    SOURCES="$SOURCES $module/pom.xml $module/src/main"
done
QUICK=$MODULE/target/quick

# The file that marks the latest build, quick or full, or nothing.
latest() {
    # shellcheck disable=SC2012,SC2086
    ls -t "$QUICK/built" $FULL 2>/dev/null | sed -n 1p
}

# Folders count as sources, because a deleted file changes only its folder.
needed() {
    [ -n "$(latest)" ] && [ -d "$RESULT" ] || return 0
    # shellcheck disable=SC2086
    [ -n "$(find pom.xml $SOURCES -newer "$(latest)")" ]
}

# Reads the output of Maven, and names each module when its turn comes.
show_progress() {
    while IFS= read -r line; do
        case $line in
            *'] Building '*' ['*/*']')
                name=${line#*] Building }
                say "  [${line##*[} ${name%% [0-9]*} (at $(($(date +%s) - START)) s)"
                ;;
        esac
    done
}

build() {
    command -v mvn >/dev/null || die "needs Maven 3.10 or later: there is no mvn in PATH"
    javac=${JAVA_HOME:+$JAVA_HOME/bin/}javac
    command -v "$javac" >/dev/null || die "needs a JDK, 25 or later: $javac is missing (set JAVA_HOME or PATH)"
    mkdir -p "$QUICK" || exit 1
    say "building the $PART (the first time, Maven fetches libraries); log: $QUICK/build.log"
    START=$(date +%s)
    # The mark has the time of the start, so that a file that is edited during the build counts as changed.
    rm -f "$QUICK/built"
    : >"$QUICK/started"
    # This build ends before the optimizing compiler pays off.
    export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"
    { mvn -B -Dstyle.color=never -Dquick="$PART" -pl "$MODULE" -am package 2>&1 </dev/null && mv "$QUICK/started" "$QUICK/built"; } |
        tee "$QUICK/build.log" | show_progress
    if [ ! -f "$QUICK/built" ]; then
        grep -v '^\[INFO\]' "$QUICK/build.log" >&2
        die "the build failed: see above, or $QUICK/build.log"
    fi
    say "built in $(($(date +%s) - START)) s"
}

if [ -n "$ONLY_ASK" ]; then
    needed
    exit
fi
if needed; then build; fi
if [ "$PART" != gateway ]; then printf '%s\n' "$PWD/$(dirname "$(latest)")"; fi
