// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.Will;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Extensions with stores that have only the methods which 2.2.0 demanded. */
public final class Narrow {

    @Configuration(proxyBeanMethods = false)
    public static class ReplacesWills {
        @Bean
        WillStore willStore() {
            return new WillStore() {
                @Override
                public void listen(Consumer<SessionStore.DueWill> listener) {}

                @Override
                public CompletionStage<Void> published(SessionStore.DueWill will) {
                    throw new UnsupportedOperationException();
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    public static class WrapsSessions {
        @Bean
        static BeanPostProcessor wrapper() {
            return wrapping(Wrapper::new);
        }
    }

    static BeanPostProcessor wrapping(UnaryOperator<SessionStore> wrap) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return name.equals("sessionStore") ? wrap.apply((SessionStore) bean) : bean;
            }
        };
    }

    public record Wrapper(SessionStore store) implements SessionStore {
        @Override
        public CompletionStage<Claimed> claim(ClientId client, boolean clean, Will will) {
            return store.claim(client, clean, will);
        }

        @Override
        public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
            return store.write(claim, changes);
        }

        @Override
        public CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
            return store.release(claim, last);
        }

        @Override
        public CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
            return store.end(claim, last);
        }

        @Override
        public void onLoss(Runnable listener) {
            store.onLoss(listener);
        }
    }
}
