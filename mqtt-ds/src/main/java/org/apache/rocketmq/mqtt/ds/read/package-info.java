// SPDX-License-Identifier: Apache-2.0
/**
 * Reads each light queue once for all its subscribers on this gateway.
 *
 * <pre>
 * SubscribedQueues           one for the gateway
 *   SubscribedQueue          the subscribers of one light queue
 *     SharedQueueReader      that queue at one broker
 *       QueueWindow          its latest messages; subscribers see them through the QueueView
 *       ReadProgress         what has arrived, and what was read
 *       QueuePuller          pulls from the queue
 *       FedEntries           takes entries from the feed
 *   Feed                     one for each broker: the entries for all subscribed queues
 * MissedMessageSweep         looks for messages that were not announced
 * </pre>
 *
 * <p><b>Threads.</b> Each reader and each feed has a {@code StepExecutor} as its owner, which runs its steps one at a time: arrivals, answers of
 * the broker and timers. A step runs on its caller's thread, since waking another one costs more than a message. The
 * scheduler's thread owns the sweep.
 *
 * <p><b>What cannot wait for an owner.</b> A message must be in the window before its publisher's next one is announced to
 * another queue [MQTT-4.6.0-5], and a thread that closes a reader must see all earlier arrivals. So the thread that
 * announces a message writes to {@code QueueWindow} and {@code ReadProgress} under their short locks, and signals the
 * subscribers. These read an immutable {@code MessageWindow} on their own event loops, without a lock.
 *
 * <p><b>Limits.</b> A reader has one pull under way, and a feed eight. A window keeps at most 4,096 messages and 4 MiB, and less
 * if the gateway's memory is scarce; subscribers that are behind it fetch on their own.
 */
@NullMarked
package org.apache.rocketmq.mqtt.ds.read;

import org.jspecify.annotations.NullMarked;
