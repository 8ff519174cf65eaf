# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# Archives of loaded classes (class data sharing of the JVM), with which processes start faster. common.sh reads this file. A trial run with all data in
# memory writes an archive: in the background after the first start, or for a container image with the command "archive". Processes also start without one.

# The archive for the jars of a role. It has another name after a change of Java or of the jars.
archive_of() {
    lib=$(lib_of "$1")
    key=$({ printf '%s\n' "$JAVA_TEXT" && ls "$lib" && cat "$lib"/mqtt-*.jar; } 2>/dev/null | cksum)
    printf '%s\n' "$RUN/${lib##*/}.${key%% *}.jsa"
}

lib_of() {
    if [ "$1" = embedded ]; then printf '%s\n' "$INSTALL/lib-embedded"; else printf '%s\n' "$INSTALL/lib"; fi
}

# Options of the user for class data sharing replace the archives.
uses_archives() {
    case "${MQTT_JAVA_OPTS:-} ${MQTT_META_JAVA_OPTS:-} ${MQTT_EMBEDDED_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
        *-Xshare* | *Archive*) return 1 ;;
    esac
}

# write_archive ROLE: writes the archive unless it exists. Fails if the JVM cannot do that.
write_archive() {
    archive=$(archive_of "$1")
    [ ! -f "$archive" ] || return 0
    if [ "$1" = embedded ]; then main=embedded.TrialMain log=logback-embedded.xml; else main=launcher.TrialMain log=logback.xml; fi
    folder=$RUN/$MAIN-trial
    rm -rf "$folder"
    mkdir -p "$folder" || return
    # The options are several words.
    # shellcheck disable=SC2046
    nice -n 19 "$JAVA" -Dmqtt.role="$MAIN-trial" -Dmqtt.home="$HOME_DIR" -Dmqtt.logs="$folder" $(newer_java_options) $(common_options) -Xmx512m \
        -XX:TieredStopAtLevel=1 -Dlogback.configurationFile="$(conf_file $log)" -XX:ArchiveClassesAtExit="$folder/classes" \
        -cp "$(lib_of "$1")/*" "org.apache.rocketmq.mqtt.$main" "$folder/data" >"$folder/out" 2>&1 </dev/null &
    printf '%s\n' $! >"$(pid_file "$MAIN-trial")"
    if wait $! && [ -s "$folder/classes" ]; then
        rm -f "${archive%.*.jsa}".*.jsa
        mv "$folder/classes" "$archive"
    else
        cat "$folder/out" >&2
    fi
    rm -rf "$folder" "$(pid_file "$MAIN-trial")"
    [ -f "$archive" ]
}

# The command "archive".
archive() {
    find_java
    mkdir -p "$RUN" || die "cannot write to $HOME_DIR"
    for role in "$MAIN" $([ ! -d "$INSTALL/lib-embedded" ] || echo embedded); do
        write_archive "$role" || die "this Java wrote no archive of classes"
        say "$archive"
    done
}

# Writes the missing archives in the background, ten seconds after the process in PID is ready. A failure leaves its cause in the logs.
write_archives_later() {
    uses_archives || return 0
    (
        trap '' HUP
        while [ ! -s "$(ready_file "$MAIN")" ]; do
            kill -0 "$PID" || exit
            pause
        done
        sleep 10
        for role in "$MAIN" ${EMBEDDED:+embedded}; do
            failure=$LOGS/$role-archive.out
            if ! kill -0 "$PID" || write_archive "$role" 2>"$failure"; then
                rm -f "$failure"
            else
                say "no archive of classes was written, so the next start is slower; the command \"archive\" tries again" >>"$failure"
            fi
        done
    ) >/dev/null 2>&1 </dev/null &
}
