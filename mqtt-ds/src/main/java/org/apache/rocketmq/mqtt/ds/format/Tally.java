// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Lifetimes;
import org.jspecify.annotations.Nullable;

/**
 * A running count of the entries with short lifetimes that one gateway has added to one light queue. What a later tally
 * has counted since an earlier one lies behind the last entry of that one. So if the queue has just as many entries
 * there, a reader knows their lifetimes without reading them. See ADR 034.
 *
 * @param id random, and the same for tallies that can be compared
 * @param entries since this gateway began the tally; 63 bits outlast any process
 * @param lastLogOffset of the last counted entry in the commit log, without the log generation
 */
public record Tally(long id, long entries, long lastLogOffset, Lifetimes lifetimes) {

    private static final int NUMBERS = 7;

    /** With one more entry, which is behind the others. */
    public Tally plus(long logOffset, Lifetimes ofEntry) {
        return new Tally(id, entries + 1, logOffset, lifetimes.plus(ofEntry));
    }

    /** The value of {@link MessageProperties#TALLY}: the queue and the numbers, separated by commas. */
    public String encode(String queue) {
        return LongStream.of(
                        id,
                        entries,
                        lastLogOffset,
                        lifetimes.atMostOnce(),
                        lifetimes.atMostOnceUntil(),
                        lifetimes.others(),
                        lifetimes.othersUntil())
                .mapToObj(Long::toString)
                .collect(Collectors.joining(",", queue + ',', ""));
    }

    /** @return null unless a gateway has given this message a valid tally of the queue */
    public static @Nullable Tally decode(MessageExt stored, String queue) {
        String text = stored.getProperty(MessageProperties.TALLY);
        if (text == null
                || !text.startsWith(queue + ',')
                || !GatewayStamp.isOn(stored)
                || MessageCodec.isCopy(stored)
                || !Namespaces.mayEnter(stored, queue)) {
            return null;
        }
        long[] numbers = Arrays.stream(text.substring(queue.length() + 1).split(",", -1))
                .mapToLong(each -> MessageCodec.numberIn(each, Long.MAX_VALUE))
                .toArray();
        if (numbers.length != NUMBERS || Arrays.stream(numbers).anyMatch(each -> each < 0)) {
            return null;
        }
        return new Tally(
                numbers[0], numbers[1], numbers[2], new Lifetimes(numbers[3], numbers[4], numbers[5], numbers[6]));
    }
}
