# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# Archives of loaded classes, with which processes start faster. They are AOT caches, which also have profiles of methods (JEP 515), so that
# the compilers take less time from the first clients. common.sh reads this file. A trial run with its own data and ports writes the archives: in the background
# after a start, or for a container image with the command "archive". Processes also start without one.

# The archive for the jars of a role. It has another name after a change of Java, of the collector or of the jars.
archive_of() {
    lib=$(lib_of "$1")
    key=$({ printf '%s\n' "$JAVA_TEXT$(heap_options "$1")" && ls "$lib" && cat "$lib"/mqtt-*.jar; } 2>/dev/null | cksum)
    printf '%s\n' "$RUN/${lib##*/}.${key%% *}.aot"
}

lib_of() {
    if [ "$1" = embedded ]; then printf '%s\n' "$INSTALL/lib-embedded"; else printf '%s\n' "$INSTALL/lib"; fi
}

# Options of the user for class data sharing or an AOT cache replace the archives.
uses_archives() {
    [ "${MAIN:-}" != front ] || return 1 # it starts rarely, and a trial run needs more memory than it does
    case "$(user_options gateway) $(user_options meta) $(user_options embedded)" in
        *-Xshare* | *Archive* | *-XX:AOT* | *ClassList*) return 1 ;;
    esac
}

# ---- the trial run --------------------------------------------------------------------------------------------------

OWNER='' # the process with which the trial run ends. After a crash, the trial of the next start uses the same folder and pid files

is_wanted() {
    [ -z "$OWNER" ] || { read -r present <"$(pid_file "$MAIN")" && [ "$present" = "$OWNER" ] && kill -0 "$OWNER"; } 2>/dev/null
}

# goes_on PID: whether a process of the trial runs. Kills it if the owner has ended
goes_on() {
    kill -0 "$1" 2>/dev/null || return
    is_wanted || kill -9 "$1" 2>/dev/null
    return 0
}

# await_trial PID: returns its exit code
await_trial() {
    while [ -n "$OWNER" ] && goes_on "$1"; do sleep 1; done
    wait "$1"
}

# begin_trial ROLE ARGUMENT...: starts Java in the background, with the lowest priority and the jars of a role
begin_trial() {
    is_wanted || return
    trial=$1
    shift
    if [ "$trial" = embedded ]; then log=logback-embedded.xml; else log=logback.xml; fi
    # The cache would otherwise contain machine code, which crashes on a processor with fewer instructions.
    set -- -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching "$@"
    # The options are several words.
    # shellcheck disable=SC2046,SC2086
    nice -n 19 "$JAVA" -Dmqtt.role="$trial-trial" -Dmqtt.home="$HOME_DIR" -Dmqtt.logs="$TRIAL" $ACCESS_OPTIONS $(common_options "$trial") \
        $(heap_options "$trial") -Xmx512m -XX:ErrorFile="$TRIAL/crash" -Dlogback.configurationFile="$(conf_file $log)" -cp "$(lib_of "$trial")/*" "$@" \
        >>"$TRIAL/out" 2>&1 </dev/null &
    printf '%s\n' $! >"$(pid_file "$trial-trial")"
}

run_trial() { begin_trial "$@" && await_trial $!; }

# is_usable ROLE FILE: whether Java accepts an archive. It does not if the file is damaged, or if the jars were moved or copied.
is_usable() {
    [ -s "$2" ] && run_trial "$1" -XX:AOTMode=on -XX:AOTCache="$2" -XX:+VerifySharedSpaces -version
}

# begin_recording ROLE CLASS ARGUMENT...: starts a trial. When it ends, its JVM writes the loaded classes to a file
begin_recording() {
    recorded=$1
    shift
    begin_trial "$recorded" -XX:AOTMode=record -XX:AOTConfiguration="$TRIAL/$recorded.recording" "$@"
}

# record_gateway [NAME-SERVER]
record_gateway() {
    begin_recording "$MAIN" org.apache.rocketmq.mqtt.launcher.TrialMain "$TRIAL/data" "$@" && await_trial $!
}

# The gateway sends its messages to an embedded RocketMQ of the trial, so that both record their real work.
record_with_embedded() {
    begin_recording embedded org.apache.rocketmq.mqtt.embedded.TrialMain "$TRIAL/rocketmq" "$TRIAL/address" || return
    broker=$!
    while [ ! -s "$TRIAL/address" ]; do
        goes_on "$broker" || return
        pause
    done
    record_gateway "$(cat "$TRIAL/address")" && kill "$broker" || return
    await_trial "$broker"
    [ $? -eq 143 ] # SIGTERM
}

# Replaces the archives of a role by the new one.
install_archive() {
    new=$TRIAL/$1.archive
    # Java can do this in a child of the recording, but the command "stop" would not find that process.
    run_trial "$1" -XX:AOTMode=create -XX:AOTConfiguration="$TRIAL/$1.recording" -XX:AOTCache="$new" || return
    is_usable "$1" "$new" || return
    archive=$(archive_of "$1")
    rm -f "${archive%.*.*}".*.aot
    mv "$new" "$archive"
}

renew_archives() {
    if is_usable "$MAIN" "$(archive_of "$MAIN")" && { [ -z "$EMBEDDED" ] || is_usable embedded "$(archive_of embedded)"; }; then
        return 0
    elif [ -n "$EMBEDDED" ]; then
        record_with_embedded && install_archive "$MAIN" && install_archive embedded
    else
        record_gateway && install_archive "$MAIN"
    fi
}

end_trial() {
    stop_role "$MAIN-trial" >/dev/null
    [ -z "$EMBEDDED" ] || stop_role embedded-trial >/dev/null
    rm -rf "$TRIAL"
}

# Writes the archive of the main role, and with EMBEDDED that of RocketMQ, unless Java accepts the present ones. Fails if the JVM cannot do that.
write_archives() {
    TRIAL=$RUN/$MAIN-trial
    rm -rf "$TRIAL"
    mkdir -p "$TRIAL" || return
    renew_archives
    result=$?
    [ "$result" -eq 0 ] || cat "$TRIAL/out" >&2
    end_trial
    return "$result"
}

# The command "archive".
archive() {
    find_java
    mkdir -p "$RUN" || die "cannot write to $HOME_DIR"
    [ "$MAIN" != gateway ] || [ ! -d "$INSTALL/lib-embedded" ] || EMBEDDED=yes
    trap 'end_trial; exit 130' INT TERM HUP
    write_archives || die "this Java wrote no archive of classes"
    for role in "$MAIN" ${EMBEDDED:+embedded}; do
        archive_of "$role"
    done
}

# Writes missing and unusable archives in the background, ten seconds after the process in PID is ready. A failure leaves its cause in the logs.
write_archives_later() {
    uses_archives || return 0
    (
        trap '' HUP
        OWNER=$PID
        while [ ! -s "$(ready_file "$MAIN")" ]; do
            is_wanted || exit
            pause
        done
        sleep 10
        is_wanted || exit
        failure=$LOGS/$MAIN-archive.out
        if write_archives 2>"$failure" || ! is_wanted; then
            rm -f "$failure"
        else
            say "no archive of classes was written, so the next start is slower; the command \"archive\" tries again" >>"$failure"
        fi
    ) >/dev/null 2>&1 </dev/null &
}
