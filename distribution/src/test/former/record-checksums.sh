#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-checksums.sh CHECKOUT
#
# Writes a test resource for FormerReplayTest: the checksums that the state machine of a release reaches with the Raft log of each
# recording of record-data.sh. CHECKOUT is a work tree of that release, made with ./build.sh. This one must have compiled tests
# ("mvn test-compile"). Lines that exist must not change.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1
RESOURCES=$NEW/distribution/src/test/resources

WORK=$(mktemp -d "${TMPDIR:-/tmp}/record-checksums.XXXXXX") || exit 1
trap 'rm -rf "$WORK"' EXIT
trap 'exit 130' INT TERM HUP

cd "$RESOURCES/former" || exit 1
java --enable-native-access=ALL-UNNAMED \
    -cp "$OLD/distribution/target/rocketmq-mqtt/lib/*:$RESOURCES:$NEW/distribution/target/test-classes:$NEW/mqtt-common/target/test-classes" \
    org.apache.rocketmq.mqtt.meta.member.RecordedLog "$WORK" data-of-*.zip >"$WORK/checksums" &&
    cp "$WORK/checksums" checksums.txt && cat checksums.txt
