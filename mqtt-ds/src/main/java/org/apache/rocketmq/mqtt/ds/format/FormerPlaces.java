// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.FormerPlace;

/** The {@link FormerPlace}s of a message as a property: two numbers and a broker for each, all separated by slashes. */
final class FormerPlaces {
    private static final int FIELDS = 3;

    private FormerPlaces() {}

    static void write(List<FormerPlace> places, Map<String, String> properties) {
        if (!places.isEmpty()) {
            properties.put(
                    MessageProperties.FORMER_PLACES,
                    places.stream()
                            .map(each -> each.position() + "/" + each.lostUpTo() + "/"
                                    + URLEncoder.encode(each.broker(), StandardCharsets.UTF_8))
                            .collect(Collectors.joining("/")));
        }
    }

    /** Only for a message that a gateway has written. */
    static List<FormerPlace> of(MessageExt stored) {
        String text = stored.getProperty(MessageProperties.FORMER_PLACES);
        return text == null
                ? List.of()
                : Stream.of(text.split("/", -1))
                        .gather(Gatherers.windowFixed(FIELDS))
                        .filter(fields -> fields.size() == FIELDS)
                        .map(fields -> new FormerPlace(
                                URLDecoder.decode(fields.get(2), StandardCharsets.UTF_8),
                                MessageCodec.numberIn(fields.get(0), Long.MAX_VALUE),
                                MessageCodec.numberIn(fields.get(1), Long.MAX_VALUE)))
                        .toList();
    }
}
