// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.capability;

import java.util.List;

/** The rights that the gateway's RocketMQ user needs, and the commands that grant them. */
public final class AccessRights {

    /** The consumer group that gateways pull with. */
    public static final String CONSUMER_GROUP = "CID_RMQ_SYS_MQTT_PULL";

    /** Prefix of the topics that {@code bin/mqtt.sh check} creates and deletes. */
    public static final String CHECK_TOPICS = "MQTT_CHECK_";

    /** Placeholder for the secret key in printed commands. */
    public static final String SECRET = "SECRET";

    /** Advice for the operator, added to the error when access control makes a start fail. */
    public static final String ADVICE =
            "the RocketMQ user of the gateway lacks a right: bin/mqtt.sh check prints the commands that grant it";

    private static final String MQADMIN = "bin/mqadmin createAcl -n %s -c %s -s User:%s -r '%s' -a %s -d Allow";

    private AccessRights() {}

    /** The {@code mqadmin} commands that grant the rights on RocketMQ 5. */
    public static List<String> commands(String nameServers, String cluster, String user) {
        return List.of(
                String.format(MQADMIN, nameServers, cluster, user, "Topic:*", "Pub,Sub,Get,Create"),
                String.format(
                        MQADMIN, nameServers, cluster, user, "Topic:%LMQ%*,Topic:" + CHECK_TOPICS + "*", "Delete"),
                String.format(MQADMIN, nameServers, cluster, user, "Group:" + CONSUMER_GROUP, "Sub,Get"),
                String.format(MQADMIN, nameServers, cluster, user, "Cluster:" + cluster, "Get"));
    }

    /** The entry in {@code conf/plain_acl.yml} of RocketMQ 4.9, where only administrators can create topics. */
    public static List<String> plainAclLines(String user) {
        return List.of(
                "- accessKey: " + user,
                "  secretKey: " + SECRET,
                "  admin: true",
                "  defaultTopicPerm: PUB|SUB",
                "  defaultGroupPerm: SUB");
    }

    /** Whether the text of an error response says that access control rejected the request. */
    public static boolean isDenied(String answer) {
        return answer.contains("AclException") || (answer.contains("code 16,") && !answer.contains("the broker["));
    }
}
