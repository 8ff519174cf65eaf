// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Java examples compile once the imports are added, or are excerpts of a file that their first line names. */
final class JavaExamplesTest {

    private static final String IMPORTS = """
            import java.nio.charset.StandardCharsets;
            import java.util.concurrent.CompletableFuture;
            import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
            import org.apache.rocketmq.client.consumer.listener.*;
            import org.apache.rocketmq.client.producer.*;
            import org.apache.rocketmq.common.message.*;
            import org.apache.rocketmq.mqtt.common.port.Authenticator;
            import org.springframework.context.annotation.*;
            """;

    private static final String EXCERPT = "// mqtt-example/";

    @TempDir
    private Path classes;

    static List<Page.Block> examples() throws IOException {
        return Page.blocks("java").stream()
                .filter(block -> !block.content().startsWith(EXCERPT))
                .toList();
    }

    static List<Page.Block> excerpts() throws IOException {
        return Page.blocks("java").stream()
                .filter(block -> block.content().startsWith(EXCERPT))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("excerpts")
    void isInItsFile(Page.Block excerpt) throws IOException {
        String[] nameAndCode = excerpt.content().substring("// ".length()).split("\n", 2);
        assertThat(Files.readString(Page.REPOSITORY.resolve(nameAndCode[0])))
                .containsIgnoringWhitespaces(nameAndCode[1]);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void compiles(Page.Block example) {
        String code = example.content();
        boolean isClass = code.contains("public class ");
        String name = isClass ? code.replaceFirst("(?s).*public class (\\w+).*", "$1") : "Example";
        String unit = IMPORTS + (isClass ? code : "class Example { void run() throws Exception {\n" + code + "}}");

        StringWriter messages = new StringWriter();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        boolean compiled = compiler.getTask(
                        messages,
                        null,
                        null,
                        List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")),
                        null,
                        List.of(new Source(name, unit)))
                .call();

        assertThat(compiled).as(messages.toString()).isTrue();
    }

    private static final class Source extends SimpleJavaFileObject {

        private final String text;

        Source(String name, String text) {
            super(URI.create("string:///" + name + Kind.SOURCE.extension), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }
}
