#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-plugins.sh CHECKOUT RELEASE
#
# Adds the release to releases.txt, and writes its list of types and beans for FormerPluginsTest, without the items of
# earlier releases. If plugin/RELEASE exists, it also writes its jar for FormerExtensionsTest. CHECKOUT is a work tree of
# that release, built with ./build.sh. This one must have compiled tests ("mvn test-compile").

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1
RELEASE=${2:?the name of the release}
LIBRARIES="$OLD/distribution/target/rocketmq-mqtt/lib/*"
TEST=$NEW/distribution/src/test
LISTS=$TEST/resources/former
LIST=$LISTS/plugins-of-$RELEASE.txt
WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-plugins.XXXXXX") || exit 1
trap 'rm -rf "$WORK"' EXIT

java -cp "$LIBRARIES:$NEW/distribution/target/test-classes:$NEW/mqtt-common/target/test-classes" \
    org.apache.rocketmq.mqtt.common.file.FormerList org.apache.rocketmq.mqtt.launcher.FormerPluginsTest >"$WORK/all" || exit 1
grep -qxF "$RELEASE" "$LISTS/releases.txt" || echo "$RELEASE" >>"$LISTS/releases.txt"
while read -r earlier && [ "$earlier" != "$RELEASE" ]; do
    cat "$LISTS/plugins-of-$earlier.txt"
done <"$LISTS/releases.txt" >"$WORK/earlier"
grep -vxFf "$WORK/earlier" "$WORK/all" >"$WORK/items"
# An item that the list has as a comment, with a reason, stays a comment.
touch "$LIST"
awk 'FILENAME == ARGV[1] { if (/^# /) comments[$0]; next }
    { line = $0; for (comment in comments) if (index(comment, "# " $0 ": ") == 1) line = comment; print line }' \
    "$LIST" "$WORK/items" >"$WORK/list" && cp "$WORK/list" "$LIST" || exit 1

[ -d "$TEST/former/plugin/$RELEASE" ] || exit 0
javac --release 17 -parameters -proc:none -cp "$LIBRARIES" -d "$WORK/classes" "$TEST"/former/plugin/*.java "$TEST/former/plugin/$RELEASE"/*.java &&
    jar --create --no-manifest --file "$LISTS/plugin-of-$RELEASE.jar" -C "$WORK/classes" .
