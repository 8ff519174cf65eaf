# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# Functions of gateway.sh and broker.sh.

pause() { sleep 0.05 2>/dev/null || sleep 1; }

# is_running PID: a process that no parent has reaped does not count.
is_running() {
    kill -0 "$1" 2>/dev/null || return 1
    case $(ps -o stat= -p "$1" 2>/dev/null) in
        Z*) return 1 ;;
    esac
}

# end_process SIGNAL PID: returns when the process is dead.
end_process() {
    kill -s "$1" "$2" || return 1
    while is_running "$2"; do pause; done
}
