// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The PEM files with the TLS identity of a process.
 *
 * @param certificate certificate of this process, followed by any intermediate certificates
 * @param key private key, PKCS#8, not encrypted
 * @param trust certificates of the trusted authorities; a process with a certificate of any of them may connect
 * @param checkInterval interval between checks for changed files
 */
public record TlsFiles(Path certificate, Path key, Path trust, Duration checkInterval) {

    private static final Duration DEFAULT_CHECK_INTERVAL = Duration.ofSeconds(10);

    /** Checks for changes every ten seconds. */
    public TlsFiles(Path certificate, Path key, Path trust) {
        this(certificate, key, trust, DEFAULT_CHECK_INTERVAL);
    }

    public TlsFiles withCheckInterval(Duration interval) {
        return new TlsFiles(certificate, key, trust, interval);
    }
}
