# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# The commands of mqtt.sh while the gateway of this home runs inside a broker. The script neither starts nor stops that process.

# Sets PID. A killed broker leaves its file behind, and another program may have its id, so the command line is checked.
is_inside_broker() {
    read -r PID main_class <"$RUN/gateway.broker" || return 1
    case " $(arguments_of "$PID") " in
        *" ${main_class:-?} "*) return 0 ;;
        *) return 1 ;;
    esac
}

if is_inside_broker; then
    case ${1:-} in
        start | stop | restart) die "the gateway runs inside a broker (pid $PID), and starts and stops with it; nothing was changed" ;;
        status)
            say "gateway: running inside a broker (pid $PID), $(head -n 1 "$(ready_file gateway)")"
            warn_of_full_disk
            show_page gateway /status
            exit 0
            ;;
        ready)
            show_page gateway /readyz
            exit
            ;;
    esac
fi
