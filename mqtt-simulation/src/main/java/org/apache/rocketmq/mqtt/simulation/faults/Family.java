// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

/** The subjects of faults. Each seed uses only some, so that one kind of fault does not hide the effects of another. */
public enum Family {
    /** A gateway is killed or loses power. */
    CRASH,
    /** A gateway is suspended or starved. */
    PAUSE,
    /** A gateway is stopped or drained. */
    PLANNED,
    FRONT,
    MEMBER,
    BROKER,
    /** A slave lags, and then replaces its master. */
    FAILOVER,
    INDEX,
    NAME_SERVER,
    CLOCK,
    META_LINK,
    PEER_LINK,
    BROKER_LINK,
    CLIENT_LINK,
    /** A gateway loses several kinds of links at once. */
    ISOLATION,
    /** A gateway loses its lease and goes on running, often while its broker is away too. */
    LEASE,
    /** A broker is added or drained, or {@code brokerBy} changes. */
    LAYOUT,
    /** One host half works for a minute or longer, and the others must take over. */
    SICK_HOST
}
