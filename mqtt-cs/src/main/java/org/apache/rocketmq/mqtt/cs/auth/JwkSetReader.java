// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.file.FileText;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the public keys in JWK Sets. Counts and skips unknown types (RFC 7517 section 5). Thread-safe. */
final class JwkSetReader {

    private static final Logger LOG = LoggerFactory.getLogger(JwkSetReader.class);

    private final String source;
    private final Counter skipped;

    /** The keys skipped at the last reading: a set is read again and again, but they are logged once. */
    private volatile List<String> loggedFaults = List.of();

    /** @param source file or URL, for messages */
    JwkSetReader(String source, Meters meters) {
        this.source = source;
        this.skipped = meters.counter("mqtt_auth_keys_skipped");
    }

    /** @throws IllegalArgumentException if the content is not a JWK Set or has no public key of a known type */
    JWKSet read(byte[] content) {
        List<JWK> keys = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        for (Map<String, Object> each : members(content)) {
            try {
                JWK key = JWK.parse(each).toPublicJWK();
                if (key instanceof ECKey ofCurve) {
                    var _ = ofCurve.toECPublicKey(); // the library also parses curves that Java cannot use
                }
                if (key != null) { // null for a secret
                    keys.add(key);
                }
            } catch (ParseException | JOSEException | IllegalArgumentException e) {
                faults.add("kid=" + LogText.of(String.valueOf(each.get("kid"))) + ": " + e.getMessage());
            }
        }
        skipped.add(faults.size());
        if (keys.isEmpty()) {
            throw invalid("no public key (expected: at least one)"
                    + (faults.isEmpty() ? "" : "; skipped: " + String.join("; ", faults)));
        }
        if (!faults.equals(loggedFaults) && !faults.isEmpty()) {
            LOG.warn("{}: {} keys skipped, tokens signed with them are refused: {}", source, faults.size(), faults);
        }
        loggedFaults = faults;
        return new JWKSet(keys);
    }

    private List<Map<String, Object>> members(byte[] content) {
        try {
            Map<String, Object> set = JSONObjectUtils.parse(FileText.ofAscii(content));
            Map<String, Object>[] members = JSONObjectUtils.getJSONObjectArray(set, "keys");
            if (members == null) {
                throw invalid("not a JWK Set: no member \"keys\"");
            }
            if (Arrays.asList(members).contains(null)) {
                throw invalid("not a JWK Set: a key is null");
            }
            return List.of(members);
        } catch (ParseException e) {
            throw invalid("not a JWK Set: " + e.getMessage());
        }
    }

    private IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(source + ": " + reason);
    }
}
