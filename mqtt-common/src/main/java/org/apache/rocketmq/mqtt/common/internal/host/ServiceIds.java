// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.HexFormat;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/** Names the connections of a backend service, which all log in with one client id: {@code ID~SUFFIX}. */
public final class ServiceIds {
    private static final int SUFFIX_DIGITS = 16;

    private ServiceIds() {}

    public static ClientId newConnectionOf(ClientId service, Host host) {
        return new ClientId(
                prefixOf(service) + HexFormat.of().toHexDigits(host.newUuid().getLeastSignificantBits()));
    }

    public static String prefixOf(ClientId service) {
        return service.value() + '~';
    }

    /** Null if the id has another form. A device can choose an id of this form too. */
    public static @Nullable ClientId serviceOf(ClientId connection) {
        String id = connection.value();
        int end = id.length() - SUFFIX_DIGITS - 1;
        return end > 0 && id.charAt(end) == '~' && id.chars().skip(end + 1L).allMatch(HexFormat::isHexDigit)
                ? new ClientId(id.substring(0, end))
                : null;
    }
}
