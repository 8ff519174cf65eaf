// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.SERVICE;

import java.util.Set;

/** What clients may publish and subscribe to. */
final class AclKeys {
    private AclKeys() {}

    static final KeySection AUTHORIZATION = new KeySection(SERVICE, "Authorization");
    static final Key<String> FILE = AUTHORIZATION
            .key("aclFile", "", Syntax.pathOrNone())
            .describe(
                    "Rules for publishing and subscribing, for example `conf/acl.conf`; the stored rules come before them.");
    static final Key<String> DEFAULT = AUTHORIZATION
            .key("aclDefault", "denyIfNew", Syntax.oneOf("deny", "allow", "denyIfNew"))
            .describe(
                    "Decision if no rule matches. `denyIfNew` allows everything while there are no rules, and denies the rest as soon as `aclFile` is set or rules are stored. A tenant always decides this way, with its own rules.");
    static final Key<Boolean> HIDE_DENIALS = AUTHORIZATION
            .key("hideSubscribeDenials", "false", Syntax.flag())
            .describe(
                    "Whether MQTT 5.0 clients get the reason code 0x80 (unspecified error) instead of 0x87 (not authorized) for a denied subscription.");
    static final Key<Boolean> DROP_DENIED = AUTHORIZATION
            .key("dropDeniedMessages", "true", Syntax.flag())
            .describe(
                    "Whether a denied message of an MQTT 3.x client is acknowledged, dropped and counted, instead of closing its connection, and whether any client with a denied will connects without it.");
    static final Key<Boolean> COVERS_READING = AUTHORIZATION
            .key("aclCoversReading", "true", Syntax.flag())
            .describe(
                    "Whether the API and the console show the role `operator` the content of a message only if the rules let it subscribe to the topic.");
    static final Key<Boolean> PRIVATE_P2P = AUTHORIZATION
            .key("privateP2pMessages", "true", Syntax.flag())
            .describe(
                    "Whether a message to `{parent topic}/p2p/{client id}` reaches only that client, and no subscriber of `#` or other filters.");
    static final Key<String> OTHER_TOPICS = AUTHORIZATION
            .key("otherTopics", "closedIfNew", Syntax.oneOf("open", "closed", "closedIfNew"))
            .describe(
                    "Whether clients reach RocketMQ topics that no gateway created and that `openTopics` does not list. `closedIfNew` closes them, except in an installation that began with open topics and has no `openTopics`.");
    static final Key<Set<String>> OPEN_TOPICS = AUTHORIZATION
            .key("openTopics", "", Syntax.topicPatterns())
            .describe(
                    "RocketMQ topics for clients that you or your services create, such as `demo,fleet_*`; with `--embedded`: `*`.");
    static final Key<Set<String>> CLOSED_TOPICS = AUTHORIZATION
            .key("closedTopics", "", Syntax.topics())
            .describe("RocketMQ topics that clients can neither publish to nor receive messages from.");
    static final Key<String> CLASS = AUTHORIZATION
            .key("aclClass", "", Syntax.className())
            .describe(
                    "Your own authorizer class, in a jar in `ext/`, instead of `aclFile`; see docs/guides/authorization.md.");
    static final Key<String> PLUGIN_FILE = AUTHORIZATION
            .key("aclPluginFile", "", Syntax.pathOrNone())
            .describe("Properties file for the class in `aclClass`.");
}
