// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import java.util.List;

/** The steps of the upgrade that depend on the devices, services and scripts of a site, which the check cannot see. */
final class ProgramSteps {

    static final String HEADING = "these steps concern you if your devices, services or scripts do this:";

    static final List<String> ALL = List.of(
            "read topics with a leading slash, such as /a/b, in the default topic (MQTT_DEFAULT): set"
                    + " skipLeadingSlash=false together with this release, or they go to the topic a once the upgrade"
                    + " is finished",
            "subscribe to /a/p2p/ID with another client ID than ID: set privateP2pMessages=false",
            "publish to /a/b, while a rule denies a/b: allow /a/b in an earlier rule",
            "send to another client's p2p topic under a rule such as topic=%u/#: add allow publish topic=%u/p2p/#",
            "keep a client ID when they get another user name, under rules with %u: run mqttctl clients forget ID first",
            "ask for receipts by MQTT or AMQP, and read them in RocketMQ or at the webhook: also read the tag and the"
                    + " type clientReceipt",
            "read a device's user property user, username or clientid as a property of RocketMQ or a header of AMQP:"
                    + " use mqttUsername and clientId",
            "send to devices without originMqttTopic, in a topic that a device creates after the upgrade: list it in"
                    + " openTopics, or run mqttctl topics open NAME",
            "consume a first level of ALL_FIRST_TOPICS in the default topic: consume its own topic too, or list it in"
                    + " closedTopics",
            "read empty values or control characters before the payload: also read mqttEscapedProperties",
            "get a service's clientId from a forward or an AMQP header: send it in mqttUserProperties",
            "create a forward without --mode: add --mode batched or --mode structured, or it is binary",
            "narrow or replace the filters of a forward or bridge: add --yes or dropWaiting=true, or a change that drops"
                    + " waiting messages is refused",
            "retain a command that must always arrive: send it without retain, because a later retained message of its"
                    + " topic supersedes it",
            "repeat mqttctl import, or use its --partial: it now exits with 1 if a user exists with another password,"
                    + " and imports nothing if a deny is not translated, or if a file without a last rule meets"
                    + " stored rules that the upgrade has ended with allow",
            "call mqttctl in another encoding than UTF-8: use UTF-8, and print files again that have ? in their names",
            "restore a backup to undo a removal: delete the file removals before the start",
            "compare mqttctl settings with their files: value is now the one in effect, so read note",
            "query the discard reason takeover_forgotten: delete that series");

    private ProgramSteps() {}
}
