// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * A broker reads only the first list of RPC hooks on its class path. If that is ours, the hooks of the next list must
 * still run: they may check permissions.
 */
final class HiddenHooks {

    static final String LIST = "META-INF/service/" + RPCHook.class.getName();

    private HiddenHooks() {}

    /**
     * Creates the hooks that the broker would have without the jar of the hook {@code own}.
     *
     * @throws IllegalStateException if one of them fails. The broker then does not start, as without this jar
     */
    static List<RPCHook> behind(String own, ClassLoader loader, Consumer<String> error) {
        List<RPCHook> hooks = new ArrayList<>();
        for (String name : hiddenNames(own, loader, error)) {
            try {
                hooks.add(loader.loadClass(name)
                        .asSubclass(RPCHook.class)
                        .getDeclaredConstructor()
                        .newInstance());
            } catch (ClassNotFoundException e) { // a broker goes on, too
                error.accept("cannot create the broker's RPC hook " + name + ": " + e);
            } catch (ReflectiveOperationException | ClassCastException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                error.accept("cannot create the broker's RPC hook " + name + ": " + cause);
                throw new IllegalStateException("RPC hook " + name, cause);
            }
        }
        return hooks;
    }

    private static Set<String> hiddenNames(String own, ClassLoader loader, Consumer<String> error) {
        try {
            boolean isHidden = false;
            for (URL list : Collections.list(loader.getResources(LIST))) {
                Set<String> names = read(list);
                if (!names.equals(Collections.singleton(own))) {
                    names.remove(own);
                    return isHidden ? Collections.unmodifiableSet(names) : Collections.emptySet();
                }
                isHidden = true;
            }
        } catch (IOException e) {
            error.accept("cannot read the broker's RPC hooks: " + e);
        }
        return Collections.emptySet();
    }

    /** As for the broker, an empty line ends the list. */
    private static Set<String> read(URL list) throws IOException {
        Set<String> names = new LinkedHashSet<>();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(list.openStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null && !line.isEmpty(); line = lines.readLine()) {
                names.add(line);
            }
        }
        return names;
    }
}
