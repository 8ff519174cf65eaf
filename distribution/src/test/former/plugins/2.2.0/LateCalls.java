// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.LoneNode;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;

/** Loads and starts well, and uses a deleted type and a deleted method at the first login. */
public final class LateCalls implements Authenticator {
    @Override
    public CompletionStage<Verdict> authenticate(Credentials credentials) {
        return CompletableFuture.completedStage(new Accepted(Names.next()));
    }

    private static final class Names {
        static String next() {
            Path any = Path.of("any");
            return new LoneNode("node").self() + new TlsFiles(any, any, any).lookEvery();
        }
    }
}
