#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-lists.sh CHECKOUT
#
# Adds what a build offers to programs outside to the lists in src/test/resources/former/, which later builds are tested with. CHECKOUT is a
# work tree of that build, 2.0.0 or later, built with ./build.sh. This one must have compiled tests ("mvn test-compile").
# PORTS may name four free ports.

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1

LIBRARIES="$OLD/distribution/target/rocketmq-mqtt/lib/*:$OLD/distribution/target/rocketmq-mqtt/lib-example/*"

# record MODULE LIST COMMAND...: adds the items that the command prints and the list does not have yet
record() {
    module=$1 list=$NEW/$1/src/test/resources/former/$2
    shift 2
    items=$("$@") && [ -n "$items" ] || { echo "record-lists.sh: no items for $list" >&2; exit 1; }
    touch "$list"
    printf '%s\n' "$items" | awk 'FILENAME == ARGV[1] { if (/^# /) comments[$0]; else known[$0]; next }
        { for (comment in comments) if (index(comment, "# " $0 ": ") == 1) next }
        !($0 in known) { known[$0]; print >>ARGV[1] }' "$list" - || exit 1
}

# offered TEST: what a test class of the module in this checkout finds in the other one
offered() {
    cd "$OLD/$module" && java -cp "$LIBRARIES:$NEW/$module/target/test-classes:$NEW/mqtt-common/target/test-classes" \
        org.apache.rocketmq.mqtt.common.file.FormerList "org.apache.rocketmq.mqtt.$1"
}

record distribution keys.txt offered launcher.config.FormerKeysTest
record distribution values.txt offered launcher.config.FormerValuesTest
record distribution message-properties.txt offered launcher.FormerPropertiesTest
record distribution pages.txt offered launcher.admin.FormerPagesTest
record distribution metrics.txt offered launcher.docs.FormerMetricsTest
record distribution plugin-api.txt offered launcher.PluginApiTest
record distribution served.txt sh "$NEW/distribution/src/test/former/record-served.sh" "$OLD"
record distribution commands.txt sh "$NEW/distribution/src/test/former/commands.sh" "$OLD"
record mqtt-api api.txt offered api.resource.FormerApiTest
record mqtt-api mqttctl.txt offered api.ctl.FormerCommandsTest
record mqtt-ds events.txt offered ds.event.FormerEventsTest
record mqtt-example arguments.txt offered example.FormerArgumentsTest
