// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.tls;

import java.nio.file.Path;
import java.time.Instant;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** @deprecated use {@link TrustStore} */
@Deprecated
public record Trust(
        X509ExtendedTrustManager manager, @Nullable Instant until) {

    public static Trust of(FileContents contents, Path authorities, @Nullable Path revoked) {
        TrustStore store = TrustStore.of(contents.snapshot(), authorities, revoked);
        return new Trust(store.manager(), store.until());
    }
}
