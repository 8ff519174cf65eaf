# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# The common part of mqtt.sh, meta.sh and front.sh, in POSIX sh. The script that reads it has set INSTALL, the installation folder, and SCRIPT, its own name. For
# run_command it has also set ROLES, its processes with the main one first, and defined usage, launch_main and, if it has the role, start_embedded
# and use_embedded.

say() { printf '%s\n' "$*"; }
complain() { printf '%s: %s\n' "$SCRIPT" "$*" >&2; }
die() { complain "$1"; exit "${2:-1}"; }

# ---- folders and files ----------------------------------------------------------------------------------------------

if [ -n "${MQTT_HOME:-}" ]; then
    HOME_DIR=$(CDPATH='' cd -P "$MQTT_HOME" 2>/dev/null && pwd -P) || die "MQTT_HOME: $MQTT_HOME (expected: a folder)"
else
    HOME_DIR=$INSTALL
fi
# A link to nothing counts, as when a volume is not mounted: Java reports it.
is_present() { [ -e "$1" ] || [ -L "$1" ]; }

# As in the class ConfigurationFolder: other files of the home, such as certificates and users, replace no settings of the installation.
has_own_configuration() {
    if is_present "$HOME_DIR/conf" && ! { [ -d "$HOME_DIR/conf" ] && [ -x "$HOME_DIR/conf" ]; }; then
        return 0 # Java reports that the folder cannot be read
    fi
    is_present "$HOME_DIR/conf/service.conf" || is_present "$HOME_DIR/conf/connect.conf" || is_present "$HOME_DIR/conf/meta.conf"
}
if has_own_configuration; then CONF=$HOME_DIR/conf; else CONF=$INSTALL/conf; fi
export MQTT_INSTALLATION="$INSTALL"
LOGS=$HOME_DIR/logs
DATA=$HOME_DIR/data
RUN=$HOME_DIR/run
case $INSTALL$HOME_DIR in
    *:*) die "Java cannot use a class path with a colon in the name of a folder: $INSTALL" ;;
esac

# A file in conf/ of this home, or else of the installation.
conf_file() {
    if [ -f "$HOME_DIR/conf/$1" ]; then printf '%s\n' "$HOME_DIR/conf/$1"; else printf '%s\n' "$INSTALL/conf/$1"; fi
}

pid_file() { printf '%s\n' "$RUN/$1.pid"; }
ready_file() { printf '%s\n' "$RUN/$1.ready"; }
out_file() { printf '%s\n' "$LOGS/$1.out"; }

# ---- Java -----------------------------------------------------------------------------------------------------------

# shellcheck source=SCRIPTDIR/java.sh
. "$INSTALL/bin/java.sh"
use_utf8

# The JVM options of the user for a role, with those that Java itself reads from the environment.
user_options() {
    case $1 in
        embedded) own=${MQTT_EMBEDDED_JAVA_OPTS:-} ;;
        front) own=${MQTT_FRONT_JAVA_OPTS:-} ;;
        meta) own=${MQTT_META_JAVA_OPTS:-} ;;
        *) own=${MQTT_JAVA_OPTS:-} ;;
    esac
    printf '%s' "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $own ${_JAVA_OPTIONS:-}"
}

# The options of the user that choose the garbage collector or the layout of objects. An archive of classes depends on them.
heap_options() {
    for word in $(user_options "$1"); do
        case $word in
            -XX:?UseG1GC | -XX:?UseSerialGC | -XX:?UseParallelGC | -XX:?UseZGC | -XX:?UseShenandoahGC | -XX:?UseCompactObjectHeaders | -XX:?UseCompressed*)
                printf ' %s' "$word"
                ;;
        esac
    done
}

# common_options ROLE
common_options() {
    case $(heap_options "$1") in
        *GC*) ;; # Java refuses to start with two collectors
        *)
            # What survives two collections belongs to a session. Copying it 15 times would only lengthen the pauses, in which no message moves.
            # Their length follows the number of active sessions, so a low MaxGCPauseMillis would only make them frequent.
            printf '%s' "-XX:+UseG1GC -XX:MaxTenuringThreshold=1 "
            ;;
    esac
    printf '%s' "-XX:+ExitOnOutOfMemoryError -Dio.netty.allocator.type=pooled -Dfastjson2.parser.safeMode=true"
    # For a faster start: Netty would load the flight recorder, and calendars a second set of locales.
    printf '%s' " -Dio.netty.jfr.enabled=false -Djava.locale.providers=CLDR"
    # Otherwise a client with TLS 1.2 could make the gateway repeat handshakes without end.
    printf '%s' " -Djdk.tls.rejectClientInitiatedRenegotiation=true"
    # The JDK would refuse server names such as mqtt_broker, which the gateway reads itself, and send tickets that small devices cannot hold.
    printf '%s' " -Djdk.tls.server.disableExtensions=server_name,session_ticket"
    # Netty would record a stack trace for every 128th buffer. The tests look for leaks.
    printf '%s' " -Dio.netty.leakDetection.level=disabled"
    # Code that collects a profile for the optimizing compiler is several times slower. As long as that compiler has work, new code collects none,
    printf '%s' " -XX:Tier3DelayOn=0 -XX:Tier3DelayOff=0"
    # and begins to after 65,536 calls at the earliest, when the first clients are served.
    printf '%s' " -XX:Tier2InvokeNotifyFreqLog=16 -XX:Tier2BackedgeNotifyFreqLog=19"
    # Otherwise Java interprets code for longer when much of it waits for the quick compiler, as after a start.
    printf '%s' " -XX:Tier3LoadFeedback=100"
    # With less inlining, that compiler needs a third of the time, which it takes from the clients.
    printf '%s' " -XX:FreqInlineSize=80 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=1000"
    # Without inlining of its rounds, the hash of a password takes up to twice as long.
    printf '%s' " -XX:CompileCommand=quiet"
    printf ' -XX:CompileCommand=inline,com.password4j.Argon2Function::%s' f roundFunction
    # Large pages spare page faults and lookups, above all in virtual machines. With this setting, Linux gives them only on request.
    ! grep -qs '\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled || printf '%s' " -XX:+UseTransparentHugePages"
}

# run_java CLASSPATH [JVM-OPTION...] CLASS [ARGUMENT...]: runs a short command in place of this shell
run_java() {
    classpath=$1
    shift
    find_java
    # ACCESS_OPTIONS has several words.
    # shellcheck disable=SC2086
    exec "$JAVA" $ACCESS_OPTIONS -XX:TieredStopAtLevel=1 -Xmx128m -cp "$classpath" "$@"
}

# run_tool CLASS [ARGUMENT...]: runs a command of the launcher that prints its own output, in place of this shell
run_tool() {
    class=$1
    shift
    run_java "$INSTALL/lib/*" -Dlogback.configurationFile=logback-check.xml "org.apache.rocketmq.mqtt.launcher.$class" \
        --conf "$CONF" --home "$HOME_DIR" "$@"
}

# The arguments are those of the script that reads this file.
[ "$*" != --version ] || run_java "$INSTALL/lib/*" org.apache.rocketmq.mqtt.launcher.Version

# shellcheck source=SCRIPTDIR/classes.sh
. "$INSTALL/bin/classes.sh"

# ---- processes ------------------------------------------------------------------------------------------------------

# The command line of a process, or nothing if the process does not exist.
arguments_of() {
    kill -0 "$1" 2>/dev/null || return 0
    if [ -r "/proc/$1/cmdline" ]; then
        { tr '\000' ' ' <"/proc/$1/cmdline"; } 2>/dev/null
    else
        ps -ww -o args= -p "$1" 2>/dev/null
    fi
}

# Whether a role has a process in this home; sets PID. After a crash, another program may have the id in the pid file, so the command line is checked.
running() {
    PID=''
    [ -f "$(pid_file "$1")" ] || return 1
    read -r PID <"$(pid_file "$1")" || return 1
    case $PID in
        '' | *[!0-9]*) return 1 ;;
    esac
    case " $(arguments_of "$PID") " in
        *" -Dmqtt.role=$1 -Dmqtt.home=$HOME_DIR -Dmqtt.logs="*) return 0 ;;
        *) return 1 ;;
    esac
}

pause() { sleep 0.05 2>/dev/null || sleep 1; }
now() { date +%s; }

# The name of a role in messages.
title() {
    case $1 in
        embedded) printf 'embedded RocketMQ' ;;
        meta) printf 'metadata member' ;;
        *-trial) printf 'writer of the class archive' ;;
        *) printf '%s' "$1" ;;
    esac
}

# The variable with the JVM options of a role.
options_variable() {
    case $1 in
        embedded) printf MQTT_EMBEDDED_JAVA_OPTS ;;
        front) printf MQTT_FRONT_JAVA_OPTS ;;
        meta) printf MQTT_META_JAVA_OPTS ;;
        *) printf MQTT_JAVA_OPTS ;;
    esac
}

complain_of_options() {
    complain "if Java refused an option: $(options_variable "$1") has those of the $(title "$1")"
}

ARCHIVED='' # the roles that were launched with an archive of classes
SECOND_TRY=''

# Whether CODE is the exit code of a JVM that has crashed.
has_crashed() {
    case $CODE in
        132 | 134 | 135 | 139) return 0 ;;
        *) return 1 ;;
    esac
}

# Java ignores most archives that it cannot use, but it may also refuse to start, or crash. If the process of a role had an archive, this repeats the
# start without archives, and does not return.
try_without_archives() {
    case "$ARCHIVED " in
        *" $1 "*) ;;
        *) return 0 ;;
    esac
    complain "Java has ended the $(title "$1") with exit code $CODE; trying again without the archive of classes"
    stop_role "$MAIN" >/dev/null
    [ -z "$STARTED" ] || stop_role embedded >/dev/null
    ARCHIVED='' SECOND_TRY=yes
    start
    exit
}

# launch ROLE CLASSPATH JVM-OPTIONS ARGUMENT...: starts a process in the background; sets PID and writes the pid file
launch() {
    role=$1 classpath=$2 options=$3
    shift 3
    rm -f "$(ready_file "$role")"
    # The options are several words.
    # shellcheck disable=SC2086
    set -- $options -cp "$classpath" "$@"
    archive=$(archive_of "$role")
    if [ -f "$archive" ] && [ -z "$SECOND_TRY" ] && uses_archives; then
        set -- -XX:AOTCache="$archive" -XX:+VerifySharedSpaces "$@" # a damaged archive could end the process
        ARCHIVED="$ARCHIVED $role"
    fi
    set -- -Dmqtt.role="$role" -Dmqtt.home="$HOME_DIR" -Dmqtt.logs="$LOGS" -Dmqtt.stop.seconds="${MQTT_STOP_TIMEOUT:-60}" "$@"
    if [ -n "$FOREGROUND" ] && [ "$role" != embedded ]; then
        "$JAVA" "$@" </dev/null &
    else
        nohup "$JAVA" "$@" >"$(out_file "$role")" 2>&1 </dev/null &
    fi
    PID=$!
    printf '%s\n' "$PID" >"$(pid_file "$role")"
}

# launch_part ROLE CLASSPATH JVM-OPTIONS CLASS LEVEL: launches a gateway, a front or a metadata member, with this log level for the terminal
launch_part() {
    launch "$1" "$2" "$ACCESS_OPTIONS $(common_options "$1") -Dmqtt.log.console=$5 $3" \
        -Dlogback.configurationFile="$(conf_file logback.xml)" \
        "org.apache.rocketmq.mqtt.launcher.$4" \
        --conf "$CONF" \
        --home "$HOME_DIR" \
        --ready-file "$(ready_file "$1")"
}

# await_ready ROLE [OTHER]: waits until the process in PID has written its ready file, or the process OTHER has ended. Fails, with an exit code in CODE, if
# the process in PID ends or the time is over.
await_ready() {
    CODE=0
    deadline=$(($(now) + ${MQTT_START_TIMEOUT:-60}))
    while [ ! -s "$(ready_file "$1")" ]; do
        [ -z "${2:-}" ] || kill -0 "$2" 2>/dev/null || return 0
        if ! kill -0 "$PID" 2>/dev/null; then
            wait "$PID"
            CODE=$?
            [ "$CODE" -ne 0 ] || CODE=1
            cat "$(out_file "$1")" >&2
            # Our programs give a reason. Java itself ends with 1 if it refuses an option.
            refused=''
            if [ "$CODE" -eq 1 ] && ! grep -q '^cannot start' "$(out_file "$1")"; then refused=yes; fi
            if [ -n "$refused" ] || has_crashed; then try_without_archives "$1"; fi
            complain "the $(title "$1") did not start; more in $LOGS"
            [ -z "$refused" ] || complain_of_options "$1"
            rm -f "$(pid_file "$1")"
            return 1
        fi
        if [ "$(now)" -ge "$deadline" ]; then
            CODE=1
            cat "$(out_file "$1")" >&2
            step=$(sed -n 's/^starting: //p' "$(out_file "$1")" | tail -n 1)
            complain "the $(title "$1") was not ready after ${MQTT_START_TIMEOUT:-60} s (MQTT_START_TIMEOUT)${step:+, waiting for: $step}; more in $LOGS"
            stop_role "$1"
            return 1
        fi
        pause
    done
}

# Stops the process of a role, if there is one. KILLED is set if the process did not end in time.
KILLED=''
stop_role() {
    if running "$1"; then
        pid=$PID
        case $1 in
            # It has nothing to save. After SIGTERM it would write its archive with the lowest priority, and delay a restart.
            *-trial) kill -9 "$pid" 2>/dev/null ;;
            *) kill "$pid" 2>/dev/null ;;
        esac
        deadline=$(($(now) + ${MQTT_STOP_TIMEOUT:-60}))
        while running "$1"; do
            if [ "$(now)" -ge "$deadline" ]; then
                complain "the $(title "$1") (pid $pid) did not end within ${MQTT_STOP_TIMEOUT:-60} s (MQTT_STOP_TIMEOUT): killed"
                kill -9 "$pid" 2>/dev/null
                KILLED=yes
                break
            fi
            pause
        done
        say "the $(title "$1") (pid $pid) is stopped"
    fi
    rm -f "$(pid_file "$1")" "$(ready_file "$1")"
}

# show_page ROLE PATH: prints a page of /status or /readyz. Fails if the process is not ready. Java reads the page, because the host may have no curl, and
# because a token in the arguments of curl would be visible to all users.
show_page() {
    address=$(sed -n 's,.* admin \(https*://[^ ,]*\).*,\1,p' "$(ready_file "$1")" 2>/dev/null)
    [ -n "$address" ] || return 1
    case $address in
        *://0.0.0.0:*) address=${address%%:*}://127.0.0.1:${address##*:} ;;
    esac
    (run_tool PageMain "$address$2")
}

# Warns if a disk has less than 1 GB and less than a tenth of its size left. Several folders on one disk cause one warning.
warn_of_full_disk() {
    for folder in "$DATA" "$LOGS"; do
        [ ! -d "$folder" ] || df -Pk "$folder" 2>/dev/null | sed -n 2p
    done | sort -u | while read -r line; do
        # The words before "%" are device, size, used, free and percent; the name of the device may contain blanks.
        # shellcheck disable=SC2086
        set -- ${line%%%*}
        while [ $# -gt 2 ]; do shift; done
        if [ "${2:-0}" -ge 90 ] && [ "$1" -lt 1048576 ]; then
            say "WARN the disk of ${line#*% } is nearly full: $(($1 / 1024)) MB left (expected: 1 GB or more)" >&2
        fi
    done
}

# ---- commands -------------------------------------------------------------------------------------------------------

# Whether a process id in the lock file belongs to another start. In a container, it may be our own id from an earlier start.
is_start() {
    case $1 in
        '' | *[!0-9]* | $$) return 1 ;;
    esac
    case $(arguments_of "$1") in
        *' start '* | *' restart '*) return 0 ;;
        *) return 1 ;;
    esac
}

# Creates the folders, and a lock file, because two starts at the same time would overwrite each other's pid file.
prepare() {
    find_java
    mkdir -p "$LOGS" "$DATA" "$RUN" || die "cannot write to $HOME_DIR"
    lock=$RUN/$SCRIPT.starting
    if ! (set -C && echo $$ >"$lock") 2>/dev/null; then
        read -r other <"$lock" || other=''
        if is_start "$other"; then
            die "another start (pid $other) has not finished yet"
        fi
        echo $$ >"$lock"
    fi
    trap 'rm -f "$lock"' EXIT
    # Java closes its folders to other users. It cannot close a mounted folder that belongs to another user, so new files are closed too.
    umask o=
}

# Waits for the embedded RocketMQ in STARTED. It starts at the same time as the gateway, which connects as soon as it can. If the gateway has ended, for
# example because of a mistake in its configuration, the caller reports that at once.
await_embedded() {
    [ -n "$STARTED" ] || return 0
    main=$PID
    PID=$STARTED
    if ! await_ready embedded "$main"; then
        code=$CODE
        case $code in # a wrong port, or one in use
            2 | 3) complain "its ports: MQTT_EMBEDDED_NAMESRV_PORT=${MQTT_EMBEDDED_NAMESRV_PORT:-9876} for the name server," \
                "MQTT_EMBEDDED_BROKER_PORT=${MQTT_EMBEDDED_BROKER_PORT:-10911} for the broker, which also uses the port two below" ;;
        esac
        stop_role "$MAIN" >/dev/null
        exit "$code"
    fi
    PID=$main
}

first_ready_line() { head -n 1 "$(ready_file "$MAIN")" 2>/dev/null; }

# The gateway in main has outlived the embedded RocketMQ that was started with it, and connects again by itself.
replace_dead_embedded() {
    if [ -f "$(pid_file embedded)" ] && ! running embedded; then
        prepare
        start_embedded
        await_ready embedded "$main" || exit "$CODE"
        say "the embedded RocketMQ had ended, and runs again (pid $STARTED)"
    fi
}

start() {
    if running "$MAIN"; then
        [ -z "$FOREGROUND" ] || die "already running (pid $PID)"
        main=$PID
        [ -z "$EMBEDDED" ] || replace_dead_embedded
        say "already running (pid $main): $(first_ready_line)"
        return 0
    fi
    prepare
    STARTED=''
    [ -z "$FOREGROUND" ] || trap end_foreground TERM INT HUP
    [ -z "$EMBEDDED" ] || start_embedded
    if [ -n "$FOREGROUND" ]; then
        launch_main INFO
        write_archives_later
        await_embedded
        rm -f "$lock"
        trap - EXIT
        await_end
    fi
    launch_main OFF
    await_embedded
    if ! await_ready "$MAIN"; then
        code=$CODE
        [ -z "$STARTED" ] || stop_role embedded >/dev/null
        exit "$code"
    fi
    cat "$(ready_file "$MAIN")"
    warn_of_full_disk
    say "pid $PID, logs in $LOGS"
    write_archives_later
}

# Ends a script in the foreground after a signal. This is a success unless a process had to be killed.
end_foreground() {
    for role in $ROLES; do
        stop_role "$role"
    done
    [ -z "$KILLED" ] || exit 137
    exit 0
}

# Waits for the end of the process in PID, and exits with its exit code. After a signal to the process, which shells report as 128 + number, that is 0.
await_end() {
    wait "$PID"
    CODE=$?
    case $CODE in
        129 | 130 | 143) CODE=0 ;;
        1) # Java has refused an option if the process has logged nothing. Our programs log why they do not start.
            if [ ! -s "$(ready_file "$MAIN")" ] && [ -z "$(find "$LOGS/$MAIN.log" -newer "$(pid_file "$MAIN")" 2>/dev/null)" ]; then
                try_without_archives "$MAIN"
                complain_of_options "$MAIN"
            fi
            ;;
        *) if has_crashed && [ ! -s "$(ready_file "$MAIN")" ]; then try_without_archives "$MAIN"; fi ;;
    esac
    rm -f "$(pid_file "$MAIN")" "$(ready_file "$MAIN")"
    [ -z "$STARTED" ] || stop_role embedded
    exit "$CODE"
}

stop() {
    if ! running "$MAIN" && ! has_embedded; then
        say "not running"
    fi
    for role in $ROLES; do
        stop_role "$role"
    done
}

# Ends the script if the configuration has a mistake, because a process that is stopped now would not start again.
require_configuration() {
    mistakes=$(
        [ -z "$EMBEDDED" ] || use_embedded
        # A large file of users needs more than the heap of other commands.
        run_java "$INSTALL/lib/*:$HOME_DIR/ext/*" -Xmx4g -Dlogback.configurationFile=logback-check.xml \
            org.apache.rocketmq.mqtt.launcher.check.ConfigurationMain "$MAIN" "$CONF" "$HOME_DIR"
    ) && return
    code=$?
    say "$mistakes" >&2
    die "the $(title "$MAIN") was not restarted, and keeps running" "$code"
}

# Whether an embedded RocketMQ runs that belongs to this script.
has_embedded() {
    case $ROLES in
        *embedded) running embedded ;;
        *) return 1 ;;
    esac
}

# Whether the embedded RocketMQ was started and not stopped, and the user names no other cluster. It may have died.
is_trial() {
    [ -f "$(pid_file embedded)" ] && [ -z "${MQTT_NAMESRV_ADDR:-}" ] && ! grep -Eqs '^[^#!]*NAMESRV_ADDR' "$CONF/service.conf"
}

# Whether this script has started an embedded RocketMQ, and that has ended without a stop.
has_dead_embedded() {
    [ "$MAIN" = gateway ] && is_trial && ! running embedded
}

embedded_status() {
    if has_embedded; then
        say "embedded RocketMQ: running (pid $PID)"
    elif has_dead_embedded; then
        say "embedded RocketMQ: has died; bin/$SCRIPT start --embedded starts it again"
    fi
}

status() {
    embedded_status
    if ! running "$MAIN"; then
        say "$(title "$MAIN"): not running"
        return 3
    fi
    say "$(title "$MAIN"): running (pid $PID), $(first_ready_line || say 'not ready yet')"
    warn_of_full_disk
    show_page "$MAIN" /status || return 0
}

ready() {
    if ! running "$MAIN"; then
        say "$(title "$MAIN"): not running"
        return 3
    fi
    show_page "$MAIN" /readyz
}

# require_seconds NAME VALUE: a shell would end with an error in the middle of a start
require_seconds() {
    case $2 in
        *[!0-9]* | 0?*) die "$1: $2 (expected: a whole number of seconds)" 2 ;;
    esac
}

# run_command COMMAND [OPTION...]
run_command() {
    [ $# -ge 1 ] || { usage >&2; exit 64; }
    MAIN=${ROLES%% *}
    COMMAND=$1
    shift
    case $MAIN-$COMMAND in
        gateway-backup | gateway-restore)
            if [ -s "$RUN/nodes" ] || { [ -d "$DATA/nodes/1" ] && [ ! -d "$DATA/meta" ]; }; then
                # shellcheck source=SCRIPTDIR/nodes.sh
                . "$INSTALL/bin/nodes.sh"
                run_for_nodes "$COMMAND" "$@"
            fi
            ;;
    esac
    case $COMMAND in
        backup) run_tool BackupMain "$@" ;;
        restore) # It opens copies of the metadata, which needs more than the heap of other commands.
            run_java "$INSTALL/lib/*" -Xmx4g -Dlogback.configurationFile=logback-check.xml \
                org.apache.rocketmq.mqtt.launcher.RestoreMain --conf "$CONF" --home "$HOME_DIR" "$@"
            ;;
        start | stop | status | ready | archive | restart | help | --help | -h) ;;
        *) complain "$COMMAND is not a command"; usage >&2; exit 64 ;;
    esac
    case $COMMAND in start | restart) require_seconds MQTT_START_TIMEOUT "${MQTT_START_TIMEOUT:-}" ;; esac
    case $COMMAND in start | restart | stop) require_seconds MQTT_STOP_TIMEOUT "${MQTT_STOP_TIMEOUT:-}" ;; esac
    EMBEDDED=''
    FOREGROUND=''
    NODES=''
    while [ $# -gt 0 ]; do
        option=$1
        shift
        case $MAIN-$COMMAND$option in
            gateway-start--nodes | gateway-restart--nodes)
                [ -n "${1:-}" ] || die "--nodes: no number (expected: 3 or 5)" 64
                NODES=$1
                shift
                ;;
            gateway-start--embedded | gateway-restart--embedded) EMBEDDED=yes ;;
            *-start--foreground) FOREGROUND=yes ;;
            *) complain "$COMMAND: $option is not an option"; usage >&2; exit 64 ;;
        esac
    done
    case $MAIN-$COMMAND in
        gateway-start | gateway-restart | gateway-stop | gateway-status | gateway-ready)
            if [ -n "$NODES" ] || [ -s "$RUN/nodes" ]; then
                # shellcheck source=SCRIPTDIR/nodes.sh
                . "$INSTALL/bin/nodes.sh"
                run_for_nodes "$COMMAND"
            fi
            ;;
    esac
    case $COMMAND in
        start | stop | status | ready | archive) "$COMMAND" ;;
        restart)
            if has_embedded || has_dead_embedded; then EMBEDDED=yes; fi
            if running "$MAIN"; then require_configuration; fi
            stop
            start
            ;;
        *) usage ;;
    esac
}
