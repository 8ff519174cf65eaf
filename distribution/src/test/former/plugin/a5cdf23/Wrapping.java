// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.file.WatchedFile;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.runtime.Stalls;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.Metadata;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Takes beans of the gateway as parameters. */
@Configuration(proxyBeanMethods = false)
public class Wrapping {

    @Bean
    SessionStore sessionStore(@Qualifier("metadata") Metadata metadata, DataServer.Gateways gateways, Stalls stalls) {
        if (!gateways.nodes().self().equals(metadata.nodes().self()) || stalls.stalledSince(stalls.now())) {
            throw new IllegalStateException("the beans do not belong to a gateway that starts");
        }
        return Used.noting("sessionStore", SessionStore.class, metadata.sessions());
    }

    @Bean
    Authenticator authenticator(Settings settings, ThreadScheduler scheduler) throws IOException {
        Path folder = Files.createDirectories(settings.metadata().nodeDirectory());
        WatchedFile<String> user = WatchedFile.open(
                Files.writeString(folder.resolve("user"), "alice"),
                content -> new String(content, StandardCharsets.UTF_8),
                new WatchedFile.Reloads(amount -> {}, amount -> {}));
        scheduler.every(WatchedFile.PAUSE.toMillis(), () -> {
            user.look();
            Used.PARTS.add("scheduler");
        });
        return Used.noting(
                "authenticator",
                Authenticator.class,
                credentials -> CompletableFuture.completedStage(new Authenticator.Accepted(user.current())));
    }
}
