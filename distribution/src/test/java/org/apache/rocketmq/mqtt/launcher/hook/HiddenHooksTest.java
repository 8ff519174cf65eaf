// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HiddenHooksTest {

    private static final String OWN = "own.Hook";
    private static final String OTHER = OtherHook.class.getName();

    private final List<String> errors = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void createsTheHooksOfTheListThatOursHides() throws IOException {
        assertThat(hooks(OWN, OTHER, "never.Read")).singleElement().isInstanceOf(OtherHook.class);
        assertThat(errors).isEmpty();
    }

    @Test
    void createsNoneIfTheOperatorHasListedAll() throws IOException {
        assertThat(hooks(OTHER + "\n" + OWN, OWN, OTHER)).isEmpty();
    }

    @Test
    void reportsAMissingClassAndCreatesTheOthers() throws IOException {
        assertThat(hooks(OWN, "missing.Hook\n" + OTHER)).hasSize(1);
        assertThat(errors).singleElement().asString().contains("missing.Hook");
    }

    @Test
    void failsIfAHookFails() {
        assertThatIllegalStateException()
                .isThrownBy(() -> hooks(OWN, FailingHook.class.getName()))
                .withRootCauseInstanceOf(UnsupportedOperationException.class);
        assertThat(errors).singleElement().asString().contains("FailingHook", "no rules");
    }

    private List<RPCHook> hooks(String... lists) throws IOException {
        URL[] path = new URL[lists.length];
        for (int i = 0; i < lists.length; i++) {
            Path root = folder.resolve("jar" + i);
            Files.createDirectories(root.resolve(HiddenHooks.LIST).getParent());
            Files.writeString(root.resolve(HiddenHooks.LIST), lists[i]);
            path[i] = root.toUri().toURL();
        }
        try (URLClassLoader loader = new URLClassLoader(path, getClass().getClassLoader())) {
            return HiddenHooks.behind(OWN, loader, errors::add);
        }
    }

    static final class FailingHook extends OtherHook {
        FailingHook() {
            throw new UnsupportedOperationException("no rules");
        }
    }

    static class OtherHook implements RPCHook {

        @Override
        public void doBeforeRequest(String address, RemotingCommand request) {}

        @Override
        public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {}
    }
}
