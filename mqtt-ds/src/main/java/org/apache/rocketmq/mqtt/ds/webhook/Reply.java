// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP response of a receiver.
 *
 * @param text the beginning of its body
 */
record Reply(int status, HttpHeaders headers, String text) {
    static final int MOST_BYTES = 4 << 10;

    /** Reads one response. Any thread; guarded by this. */
    static final class Reader implements BodyHandler<Void> {
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private @Nullable ResponseInfo head;

        @Override
        public synchronized BodySubscriber<Void> apply(ResponseInfo info) {
            head = info;
            return BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(this::add));
        }

        private synchronized void add(byte[] part) {
            body.write(part, 0, Math.min(part.length, MOST_BYTES - body.size()));
        }

        /** What has arrived so far; null before the headers. */
        synchronized @Nullable Reply reply() {
            return head == null
                    ? null
                    : new Reply(head.statusCode(), head.headers(), body.toString(StandardCharsets.UTF_8));
        }
    }
}
