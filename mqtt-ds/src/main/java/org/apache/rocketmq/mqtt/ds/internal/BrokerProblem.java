// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.Locale;

/**
 * A situation of a broker that an operator should know of.
 *
 * @param address of the master; empty if this gateway has never seen it
 * @param detail the broker's own words, in one line; empty if the cause says all
 */
public record BrokerProblem(String broker, String address, Cause cause, String detail) {

    /** The console has texts for each cause, and an alert selects it by its {@link #tag}. */
    public enum Cause {
        AWAY(
                "does not answer",
                "Messages that only it has wait, and so do those that it may have stored."
                        + " Start it, or check the network. If it was removed for good: mqttctl brokers forget %s"),
        NO_MASTER("has no master", "Its slaves are read. Start the master, or check the controller"),
        OUTDATED_MASTER(
                "has a master with an outdated state",
                "It is not read, and messages go to other brokers or are refused. If this lasts, restart that master"),
        SLAVE_REFUSES(
                "has a slave that refuses to be read",
                "Its messages wait for the master. Set slaveReadEnable=true on the slave"),
        DISK_FULL("has a full disk", "Free or add space until less than 85 % is used, or lower its fileReservedTime"),
        TOO_FEW_REPLICAS("has too few replicas in sync", "Start its slaves, or check their disks and network"),
        REFUSES("refuses messages", "See its log, and check its disk"),
        REFUSES_READS(
                "refuses a kind of read",
                "Messages that need it wait. If a right is missing, bin/mqtt.sh check prints the commands that grant it."
                        + " After an upgrade of RocketMQ, look for a newer gateway"),
        SLOW("is slow or hangs", "Check its processor time, disk and network, or add a broker"),
        READ_ONLY(
                "is read-only",
                "Its messages are still delivered. To store there again: mqadmin addWritePerm -n NAMESRV_ADDR -b %s, and"
                        + " brokerPermission=6"),
        LOST_MESSAGES(
                "has lost messages in the last hour",
                "Devices cannot get them. See its log. To prevent it: flushDiskType=SYNC_FLUSH, and slaves that"
                        + " confirm each message"),
        INDEX_STALLED(
                "has an index that stands still",
                "Messages for subscribers go to other brokers, or are refused. If its log says \"Too many open files\""
                        + " or \"Map failed\", raise its ulimit -n and vm.max_map_count, and keep maxFileLightQueues"
                        + " below both. Otherwise check its disk"),
        INDEX_BEHIND(
                "has an index that is more than 10 s behind",
                "Subscribers get messages late. Check its processor time and disk, or add a broker"),
        LIGHT_QUEUE_QUOTA(
                "has reached its quota of light queues",
                "Messages that it could not deliver go to other brokers, or are refused. Raise its"
                        + " maxLmqConsumeQueueNum; with files, first its ulimit -n and vm.max_map_count"),
        FEW_LIGHT_QUEUES(
                "has little room for more light queues",
                "Raise the limit; with files, first its ulimit -n and vm.max_map_count. Or keep light queues in"
                        + " RocksDB: bin/mqtt.sh check prints the steps"),
        BOUNDARY_AHEAD(
                "has used a quarter of its budget of names",
                "At half, all devices share buckets for good: RocketMQ consumers of a light queue get no further messages of"
                        + " gateways, and a restore of an older backup skips messages. To avoid that, raise the broker's heap and"
                        + " maxRocksDbLightQueues"),
        NO_NAME_BUDGET(
                "has many light queues, and no limit for their names in its heap",
                "The default does not apply, because it would soon make all devices share buckets for good. Add"
                        + " maxRocksDbLightQueues=1000000 to conf/service.conf, or the size of your future fleet, or 0 for"
                        + " no limit: see docs/start/existing-cluster.md#budget-of-light-queues"),
        LOG_NEARS_LIMIT(
                "has a commit log that nears its limit",
                "At the limit, no messages are stored there. Replace the broker with one of another name"),
        LOG_TOO_LONG(
                "has a commit log that has reached its limit",
                "Messages go to other brokers, or are refused. Replace the broker with one of another name");

        private final String state;
        private final String remedy;

        Cause(String state, String remedy) {
            this.state = state;
            this.remedy = remedy;
        }

        /** The name in metrics and in the REST API. */
        public String tag() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One line with the cause and the remedy; the same on all gateways that see the problem. */
    public String text() {
        return "broker " + broker + (address.isEmpty() ? "" : "@" + address) + " " + cause.state
                + (detail.isEmpty() ? "" : " (" + detail + ")") + ". " + cause.remedy.replace("%s", broker);
    }

    /** Whether an operator must act now. A broker is read-only because an operator has made it so. */
    public boolean isError() {
        return cause != Cause.READ_ONLY
                && cause != Cause.INDEX_BEHIND
                && cause != Cause.FEW_LIGHT_QUEUES
                && cause != Cause.BOUNDARY_AHEAD
                && cause != Cause.NO_NAME_BUDGET
                && cause != Cause.LOG_NEARS_LIMIT;
    }
}
