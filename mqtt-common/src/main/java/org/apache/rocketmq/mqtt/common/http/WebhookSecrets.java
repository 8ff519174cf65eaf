// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.http;

import java.util.regex.Pattern;

/** What may sign or authorize the requests to a webhook. Empty stands for none. */
public final class WebhookSecrets {
    public static final String SECRET = "at least 16 characters; after whsec_ only Base64";
    public static final String TOKEN = "printable ASCII without blanks";

    private static final Pattern KEY =
            Pattern.compile("whsec_(?:[A-Za-z0-9+/]{4})*+(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");

    private WebhookSecrets() {}

    public static boolean isSecret(String text) {
        return text.isEmpty()
                || (text.length() >= 16
                        && (!text.startsWith("whsec_") || KEY.matcher(text).matches()));
    }

    public static boolean isToken(String text) {
        return text.matches("[!-~]*");
    }
}
