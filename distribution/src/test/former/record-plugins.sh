#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-plugins.sh CHECKOUT RELEASE
#
# Writes two test resources: the list of types and beans for FormerPluginsTest, and the jar of plugin/RELEASE for
# FormerExtensionsTest. CHECKOUT is a work tree of that release, made with "mvn package -DskipTests". This one must have
# compiled tests ("mvn test-compile").

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1
RELEASE=${2:?the name of the release}
LIBRARIES="$OLD/distribution/target/rocketmq-mqtt/lib/*"
TEST=$NEW/distribution/src/test
LIST=$TEST/resources/former/plugins-of-$RELEASE.txt
WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-plugins.XXXXXX") || exit 1
trap 'rm -rf "$WORK"' EXIT

java -cp "$LIBRARIES:$NEW/distribution/target/test-classes:$NEW/mqtt-common/target/test-classes" \
    org.apache.rocketmq.mqtt.common.file.FormerList org.apache.rocketmq.mqtt.launcher.FormerPluginsTest >"$WORK/items" || exit 1
# An item that the list has as a comment, with a reason, stays a comment.
touch "$LIST"
awk 'FILENAME == ARGV[1] { if (/^# /) comments[$0]; next }
    { line = $0; for (comment in comments) if (index(comment, "# " $0 ": ") == 1) line = comment; print line }' \
    "$LIST" "$WORK/items" >"$WORK/list" && cp "$WORK/list" "$LIST" || exit 1

javac --release 17 -parameters -proc:none -cp "$LIBRARIES" -d "$WORK/classes" "$TEST"/former/plugin/*.java "$TEST/former/plugin/$RELEASE"/*.java &&
    jar --create --no-manifest --file "$TEST/resources/former/plugin-of-$RELEASE.jar" -C "$WORK/classes" .
