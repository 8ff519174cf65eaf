// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import java.util.List;
import java.util.regex.Pattern;

/** Puts the usual causes of a failed TLS handshake into an operator's words. The JDK and BoringSSL tell them only as text. */
final class HandshakeCauses {

    private record Cause(Pattern ofLibraries, String words) {
        Cause(String ofLibraries, String words) {
            this(Pattern.compile(ofLibraries, Pattern.CASE_INSENSITIVE), words);
        }
    }

    private static final List<Cause> ALL = List.of(
            new Cause(
                    "alert[_: ]+(unknown_ca|bad_certificate|certificate_unknown|certificate_expired)",
                    "the client does not trust the server's certificate"),
            // In TLS 1.3, OpenSSL sends that alert unencrypted. Its two bytes then look like a record that is too
            // short.
            new Cause(
                    "BAD_PACKET_LENGTH|AEAD cipher fragment \\(2\\)",
                    "the client has given up, probably because it does not trust the server's certificate"),
            new Cause(
                    "Empty (client )?certificate chain|PEER_DID_NOT_RETURN_A_CERTIFICATE",
                    "the client has sent no certificate"),
            new Cause(
                    "PKIX path building failed",
                    "the client's certificate is from no authority of tlsClientCa, or lacks its intermediates"),
            new Cause("no cipher suites in common|NO_SHARED_CIPHER", "the client has no suite of tlsCiphers"),
            new Cause("Client requested protocol|UNSUPPORTED_PROTOCOL", "the client has no version of tlsProtocols"));

    private HandshakeCauses() {}

    /** Keeps the library's text behind the explanation, because that is what a search on the web finds. */
    static String explain(String ofLibrary) {
        return ALL.stream()
                .filter(cause -> cause.ofLibraries.matcher(ofLibrary).find())
                .findFirst()
                .map(cause -> cause.words + " (" + ofLibrary + ")")
                .orElse(ofLibrary);
    }
}
