// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.apache.rocketmq.mqtt.launcher.config.ConfigFile.CONNECT;

/** The HTTP pages for monitoring. The token and the TLS keys also apply to metadata members. */
final class AdminKeys {
    private AdminKeys() {}

    static final KeySection MONITORING = new KeySection(CONNECT, "Monitoring");
    static final Key<Integer> PORT = MONITORING
            .key("exporterPort", "9090", Syntax.number(0, 65_535))
            .describe("HTTP port of the console, the REST API and the monitoring pages; 0: any free port.");
    static final Key<String> ADDRESS = MONITORING
            .key("exporterAddress", "127.0.0.1", Syntax.host())
            .describe("Address on which `exporterPort` listens; if other hosts can reach it, set `adminToken` too.");
    static final Key<String> TOKEN = MONITORING
            .secret("adminToken", Syntax.longTextOrNone(16))
            .describe("Token that `/metrics` and `/status` require, also on metadata members: `Authorization: Bearer"
                    + " TOKEN`.");
    static final Key<Boolean> OPEN = MONITORING
            .key("adminOpen", "false", Syntax.flag())
            .describe("Whether other hosts may read `/metrics` and `/status` without a token.");
    static final Key<String> API_TOKENS = MONITORING
            .key("apiTokensFile", "conf/api-tokens", Syntax.path())
            .describe("Optional file with further tokens of the REST API, see docs/reference/api.md.");
    static final Key<Boolean> TLS = MONITORING
            .key("adminTls", "false", Syntax.flag())
            .describe("Whether these pages use HTTPS, also on metadata members.");
    static final Key<String> TLS_CERTIFICATE = MONITORING
            .key("adminTlsCertificate", "", Syntax.pathOrNone())
            .describe("PEM file of the certificate for HTTPS, with its intermediate certificates.");
    static final Key<String> TLS_KEY = MONITORING
            .key("adminTlsKey", "", Syntax.pathOrNone())
            .describe("PEM file of the private key for that certificate: PKCS#8, without a password.");
}
