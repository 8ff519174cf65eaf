// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/**
 * What a process accepts from others beside its own settings, so that these can change in a rolling restart.
 *
 * @param secret empty if there is no second one
 * @param optionalTls with it, connections may use these certificates or the one that derives from the secret
 */
public record AlsoAccepted(String secret, @Nullable TlsFiles optionalTls) {

    public static final AlsoAccepted NOTHING = new AlsoAccepted("", null);

    /** The secret with which a caller has made its proof. */
    public Optional<String> secretOf(String own, Predicate<String> fits) {
        return (secret.isEmpty() ? Stream.of(own) : Stream.of(own, secret))
                .filter(fits)
                .findFirst();
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "AlsoAccepted";
    }
}
