#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Finds the modules of a test class or package, and lets Maven compile what has changed and run these tests.

usage() {
    cat <<'END'
usage: ./test.sh CLASS[#METHOD] | PACKAGE [OPTION OF MAVEN...]

Compiles the changed modules, and runs the tests of a class or of a package with its subpackages. Paths work too.

  ./test.sh PublishFlowTest
  ./test.sh 'PublishFlowTest#refuses*'
  ./test.sh cs.conformance
  ./test.sh launcher.e2e -Dslow        the tests with the tag "slow", in place of the others
END
}

die() { printf 'test.sh: %s\n' "$*" >&2; exit 1; }

case ${1:-} in
    --help | -h) usage; exit 0 ;;
    '' | -*) usage >&2; exit 64 ;;
esac
CDPATH='' cd -P "$(dirname "$0")" || exit 1
WANTED=$1
shift

NAME=${WANTED%%#*}
METHOD=${WANTED#"$NAME"}
NAME=${NAME%/}
NAME=${NAME##*src/test/java/}
NAME=$(printf '%s' "${NAME%.java}" | tr . /)
case ${NAME##*/} in
    [[:lower:]]*) PATTERN="$NAME/*Test.java" TESTS="**/$NAME/**/*Test$METHOD" ;;
    *) PATTERN="$NAME.java" TESTS="**/$NAME$METHOD" ;;
esac
FILES=$(find ./*/src/test/java mqtt-example/*/src/test/java -path "*/src/test/java*/$PATTERN")
[ -n "$FILES" ] || die "no test class or package is named $WANTED (expected: a name such as PublishFlowTest or cs.session)"
MODULES=$(printf '%s\n' "$FILES" | sed 's|/src/test/java/.*||; s|^\./||' | sort -u | paste -s -d, -)

# shellcheck disable=SC2086
all_have_tag() { [ -z "$(grep -L "^@Tag(\"$1\")" $FILES)" ]; }
if all_have_tag slow; then set -- -Dslow "$@"; fi
# Tests of the archives run after Maven has written them.
PHASE='test'
if all_have_tag packaged; then PHASE=verify; fi

mkdir -p target || exit 1
LOG=target/test.log
rm -f "$LOG.passed"
# This build ends before the optimizing compiler pays off.
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"
{
    mvn -B -pl "$MODULES" -am "$PHASE" -Dtest="$TESTS" -Dsurefire.failIfNoSpecifiedTests=false -Denforcer.skip "$@" 2>&1 &&
        : >"$LOG.passed"
} | tee "$LOG" | awk '!done && (!/\[INFO\]/ || /Compiling|Tests run/) { print; fflush() } /\[Help 1\]/ { done = 1 }'
[ -f "$LOG.passed" ] || die "failed; the whole output of Maven is in $LOG"
grep -q 'Tests run: [1-9]' "$LOG" || die "no test of $WANTED ran. Check the method's name, and add or remove -Dslow"
