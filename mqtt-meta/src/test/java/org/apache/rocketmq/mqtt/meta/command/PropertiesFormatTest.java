// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.command;

import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.FLAG;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.I64;
import static org.apache.rocketmq.mqtt.common.internal.codec.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PropertiesFormatTest {

    /** The properties as builds without {@link PublishProperties#hasPayloadFormat} know them. */
    record Former(
            boolean isText,
            long expiresAtMillis,
            @Nullable String contentType,
            @Nullable String responseTopic,
            @Nullable String correlationData,
            List<UserProperty> userProperties) {}

    private static final Codec<Former> FORMER = Codec.record(
            Former.class,
            FLAG,
            I64,
            TEXT.optional(),
            TEXT.optional(),
            TEXT.optional(),
            Codec.record(UserProperty.class, TEXT, TEXT).list());

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 127, 128, 300})
    void keepsPayloadFormat0InAFormThatEarlierBuildsRead(int count) {
        List<UserProperty> pairs = Collections.nCopies(count, new UserProperty("", "v"));
        Former former = new Former(false, 7, "type", null, null, pairs);
        PublishProperties with = new PublishProperties(false, 7, "type", null, null, pairs, true);
        PublishProperties without = new PublishProperties(false, 7, "type", null, null, pairs);

        byte[] marked = MetaCodec.PROPERTIES.encode(with);
        assertThat(MetaCodec.PROPERTIES.decode(marked)).isEqualTo(with);
        assertThat(FORMER.decode(marked)).isEqualTo(former);
        assertThat(MetaCodec.PROPERTIES.encode(without)).isEqualTo(FORMER.encode(former));
        assertThat(MetaCodec.PROPERTIES.decode(FORMER.encode(former))).isEqualTo(without);
    }
}
