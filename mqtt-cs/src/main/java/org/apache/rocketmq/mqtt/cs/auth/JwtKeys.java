// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The keys that may have signed a token. HMAC signatures are checked with the configured secret only, and only public
 * keys are read from the file and the URL. So a public key cannot be used as an HMAC secret. Thread-safe.
 */
final class JwtKeys implements AutoCloseable {

    private final JWKSet secret;
    private final @Nullable WatchedFiles<JWKSet> file;
    private final Scheduler.RepeatingTask checks;
    private final @Nullable RemoteJwkSet remote;

    /** @throws GatewayException FATAL if the file cannot be read or is not valid */
    JwtKeys(Host host, JwtSettings settings, Scheduler scheduler, Meters meters) {
        byte[] bytes = settings.secret().getBytes(StandardCharsets.UTF_8);
        this.secret = bytes.length == 0 ? new JWKSet() : new JWKSet(new OctetSequenceKey.Builder(bytes).build());
        Path path = settings.keysFile();
        this.file = path == null ? null : open(path, meters);
        this.checks = file == null
                ? () -> {}
                : scheduler.every(WatchedFiles.CHECK_INTERVAL.toMillis(), file::reloadIfChanged);
        URI url = settings.keysUrl();
        this.remote = url == null ? null : new RemoteJwkSet(host, url, settings.refresh(), scheduler, meters);
    }

    private static WatchedFiles<JWKSet> open(Path path, Meters meters) {
        JwkSetReader reader = new JwkSetReader(path.toString(), meters);
        return WatchedFiles.open(
                path,
                reader::read,
                meters.counter("mqtt_auth_file_reloads", "file", "jwt_keys", "result", "good"),
                meters.counter("mqtt_auth_file_reloads", "file", "jwt_keys", "result", "bad"));
    }

    /** Returns the known keys that match the header of a token. */
    List<JWK> known(JWSHeader header) {
        // there is only one secret, for all key IDs
        return isSymmetric(header) ? secret.getKeys() : matching(header);
    }

    /** Loads the keys from the URL again and returns those that match. Fails if the URL has never provided any. */
    CompletionStage<List<JWK>> refreshed(JWSHeader header) {
        RemoteJwkSet source = remote;
        if (source == null || isSymmetric(header)) {
            return CompletableFuture.completedStage(known(header));
        }
        return source.refresh().thenApply(_ -> {
            if (source.current == null) {
                throw new GatewayException(Category.RETRY, "no keys received yet from " + source.url);
            }
            return matching(header);
        });
    }

    private static boolean isSymmetric(JWSHeader header) {
        return JWSAlgorithm.Family.HMAC_SHA.contains(header.getAlgorithm());
    }

    private List<JWK> matching(JWSHeader header) {
        JWKSelector selector = new JWKSelector(JWKMatcher.forJWSHeader(header));
        List<JWK> keys = new ArrayList<>();
        if (file != null) {
            keys.addAll(selector.select(file.current()));
        }
        JWKSet received = remote == null ? null : remote.current;
        if (received != null) {
            keys.addAll(selector.select(received));
        }
        return keys;
    }

    @Override
    public void close() {
        checks.stop();
        if (remote != null) {
            remote.close();
        }
    }
}
