# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
#
# Which Java the scripts start, and the options that its processes share.

# Sets JAVA, and JAVA_TEXT to the description of its release. Calls the function "die" of the script if Java is missing or too old.
find_java() {
    if [ -n "${JAVA_HOME:-}" ]; then
        JAVA=$JAVA_HOME/bin/java
        [ -x "$JAVA" ] || die "JAVA_HOME: $JAVA_HOME has no bin/java (expected: a JDK or JRE, 25 or later)"
    else
        JAVA=$(command -v java) || die "no java in PATH and no JAVA_HOME (expected: Java 25 or later)"
    fi
    # The file "release" is faster than another process, but not every Java has it.
    release=$(readlink -f "$JAVA" 2>/dev/null)
    JAVA_TEXT=$(grep -e '^JAVA_' -e '^IMPLEMENTOR' "${release%/bin/java}/release" 2>/dev/null) || JAVA_TEXT=$("$JAVA" -version 2>&1)
    version=$(printf '%s\n' "$JAVA_TEXT" | sed -n -e 's/^JAVA_VERSION="\(.*\)"/\1/p' -e 's/.* version "\([^"]*\)".*/\1/p' | sed -n 1p)
    major=${version%%[!0-9]*}
    [ "${major:-0}" -ge 25 ] || die "$JAVA is Java ${version:-of an unknown version} (expected: 25 or later, in JAVA_HOME or else in PATH)"
}

# Java reads arguments and the names of files, and writes its output, in the encoding of the locale. Service managers, cron and containers set none.
# If one category names a locale that is not installed, as after a login with ssh, Java uses none at all. Only a warning of "locale" shows that.
use_utf8() {
    for name in '' C.UTF-8 en_US.UTF-8 "$(locale -a 2>/dev/null | grep -i 'utf-*8$' | sed -n 1p)"; do
        case $(LC_ALL=${name:-${LC_ALL:-}} locale charmap 2>&1) in
            UTF-8 | utf8)
                [ -z "$name" ] || export LC_ALL="$name"
                return
                ;;
        esac
    done
    export LC_ALL=C.UTF-8 # the system has no command "locale"
}

# Netty and RocksDB load native code, and RocketMQ uses sun.misc.Unsafe. Java would warn of both.
# shellcheck disable=SC2034
ACCESS_OPTIONS='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
