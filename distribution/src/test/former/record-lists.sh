#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# usage: record-lists.sh CHECKOUT
#
# Adds what a build offers to programs outside to the lists in src/test/resources/former/, which later builds are tested with. CHECKOUT is a
# work tree of that build, made with "mvn package -DskipTests". This one must have compiled tests ("mvn test-compile").

OLD=$(CDPATH='' cd -P "${1:?a checkout}" && pwd -P) && NEW=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd -P) || exit 1

# add MODULE LIST: items of the standard input that the list does not have yet
add() {
    list=$NEW/$1/src/test/resources/former/$2
    touch "$list"
    while IFS= read -r item; do
        grep -qxF -e "$item" "$list" || grep -qF -e "# $item: " "$list" || printf '%s\n' "$item" >>"$list"
    done
}

# offered MODULE TEST CLASSPATH: what a test class of this checkout finds in the other one
offered() {
    (cd "$OLD/$1" && java -cp "$3:$NEW/$1/target/test-classes:$NEW/mqtt-common/target/test-classes" \
        org.apache.rocketmq.mqtt.common.file.FormerList "org.apache.rocketmq.mqtt.$2") || exit 1
}

LIBRARIES="$OLD/distribution/target/rocketmq-mqtt/lib/*"
offered distribution launcher.config.FormerKeysTest "$LIBRARIES" | add distribution keys.txt
offered distribution launcher.config.FormerValuesTest "$LIBRARIES" | add distribution values.txt
offered distribution launcher.FormerPropertiesTest "$LIBRARIES" | add distribution message-properties.txt
offered distribution launcher.admin.FormerPagesTest "$LIBRARIES" | add distribution pages.txt
offered distribution launcher.docs.FormerMetricsTest "$LIBRARIES" | add distribution metrics.txt
if [ -d "$OLD/mqtt-api" ]; then
    offered mqtt-api api.resource.FormerApiTest "$LIBRARIES" | add mqtt-api api.txt
    offered mqtt-api api.ctl.FormerCommandsTest "$LIBRARIES" | add mqtt-api mqttctl.txt
    offered mqtt-ds ds.event.FormerEventsTest "$LIBRARIES" | add mqtt-ds events.txt
fi
offered mqtt-example example.FormerArgumentsTest "$OLD/distribution/target/rocketmq-mqtt/lib-example/*" | add mqtt-example arguments.txt
sh "$NEW/distribution/src/test/former/commands.sh" "$OLD" | add distribution commands.txt
sed -n 's/^    .*mqtt-bench\/\([a-z]*\.sh\)/\1/p' "$OLD"/README.md "$OLD"/docs/*.md | sed 's/  *(.*//' | add mqtt-bench commands.txt
