# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# Functions of kill.sh, faults.sh, fleet.sh, differences.sh, servers.sh and figures.sh,
# which set HERE to the absolute path of this folder.

ROOT=$(CDPATH='' cd -P "$HERE/.." && pwd -P) || exit 1
DIST=$ROOT/distribution/target/rocketmq-mqtt

say() { printf '%s\n' "$*" >&2; }
die() { say "${0##*/}: $*"; exit 1; }

# Builds the distribution in DIST if sources are newer.
build_gateway() { "$ROOT/build.sh" || exit 1; }

# make_work NAME CONTENT: makes a temporary folder, WORK. At the end of the script its processes are killed, and it is deleted
# unless the script fails or KEEP is set.
make_work() {
    WORK=$(mktemp -d "${TMPDIR:-/tmp}/$1.XXXXXX") || die "cannot make a temporary folder"
    WORK=$(CDPATH='' cd -P "$WORK" && pwd -P) || exit 1
    CONTENT=$2
    trap finish EXIT
    trap 'exit 130' INT TERM HUP
}

# Ends processes that the load program has left, because it was killed. Their arguments or variables name the folder.
end_all() {
    for process in /proc/[0-9]*; do
        if cat "$process/cmdline" "$process/environ" 2>/dev/null | tr '\000' '\n' |
            grep -q -e "^-Dmqtt.home=$WORK/" -e "^BENCH_HOME=$WORK/"; then
            kill -9 "${process#/proc/}" 2>/dev/null
        fi
    done
}

finish() {
    code=$?
    trap - EXIT INT TERM HUP
    end_all
    if [ "$code" -ne 0 ] || [ -n "${KEEP:-}" ]; then
        say "kept: $WORK ($CONTENT)"
    else
        rm -rf "$WORK"
    fi
    exit "$code"
}
