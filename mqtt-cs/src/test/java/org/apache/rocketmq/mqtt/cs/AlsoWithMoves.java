// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a class a second time, and the clients of its {@link TestGateway}s then move after each packet. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ClassTemplate
@ExtendWith(AlsoWithMoves.Mode.class)
public @interface AlsoWithMoves {
    /** Test classes run one after another. */
    final class Mode implements ClassTemplateInvocationContextProvider, AfterClassTemplateInvocationCallback {
        private static final AtomicBoolean ON = new AtomicBoolean();

        public static boolean isOn() {
            return ON.get();
        }

        static void apply(TestSettings settings) {
            if (isOn()) {
                settings.movesAfterEachPacket = true;
            }
        }

        @Override
        public boolean supportsClassTemplate(ExtensionContext context) {
            return true;
        }

        @Override
        public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
            return ConformanceRun.current() == null
                    ? Stream.of(new Run(false), new Run(true))
                    : Stream.of(new Run(false));
        }

        @Override
        public void afterClassTemplateInvocation(ExtensionContext context) {
            ON.set(false);
        }

        private record Run(boolean moves) implements ClassTemplateInvocationContext {
            @Override
            public String getDisplayName(int index) {
                return moves ? "with a move after each packet" : "at one gateway";
            }

            @Override
            public void prepareInvocation(ExtensionContext context) {
                ON.set(moves);
            }
        }
    }
}
