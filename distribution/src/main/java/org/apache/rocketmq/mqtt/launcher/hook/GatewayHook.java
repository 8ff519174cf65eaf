// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * Starts a gateway inside a broker. A broker creates its RPC hooks while it initializes; name servers and tools do not.
 * The gateway itself has no use for the requests.
 */
public final class GatewayHook implements RPCHook {

    private static final String ENTRY = "org.apache.rocketmq.mqtt.launcher.InsideBroker";
    private static final long POLL_MILLIS = 100;

    /** A process can have several brokers, and has one gateway. */
    private static final AtomicBoolean IS_STARTED = new AtomicBoolean();

    private final List<RPCHook> hidden;

    public GatewayHook() {
        Thread starter = Thread.currentThread();
        hidden = HiddenHooks.behind(GatewayHook.class.getName(), starter.getContextClassLoader(), BrokerLog::error);
        if (IS_STARTED.compareAndSet(false, true)) {
            Thread thread = new Thread(() -> run(starter), "mqtt-gateway");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void run(Thread starter) {
        try {
            awaitBroker(starter);
            runGateway();
        } catch (GatewayFiles.UnusableException e) {
            BrokerLog.error("cannot start: " + e.getMessage());
        } catch (InvocationTargetException e) {
            BrokerLog.error("cannot start: " + e.getCause());
        } catch (InterruptedException e) {
            BrokerLog.error("cannot start: interrupted");
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            BrokerLog.error("cannot start: " + e + " (expected: a complete and readable installation)");
        }
    }

    /** The broker opens its ports first. It would end if a gateway with a wrong configuration had taken one. */
    private static void awaitBroker(Thread starter) throws InterruptedException {
        while (Arrays.stream(starter.getStackTrace())
                .anyMatch(frame -> frame.getClassName().startsWith("org.apache.rocketmq."))) {
            starter.join(POLL_MILLIS);
        }
    }

    private static void runGateway()
            throws GatewayFiles.UnusableException, IOException, URISyntaxException, ReflectiveOperationException {
        GatewayFiles.requireJava(System.getProperty("java.specification.version"));
        Path jar = Paths.get(GatewayHook.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        GatewayFiles files = GatewayFiles.find(jar, System.getenv().getOrDefault("MQTT_HOME", ""));
        ClassLoader loader = files.newLoader();
        Thread.currentThread().setContextClassLoader(loader); // the threads of the gateway inherit it
        Consumer<String> info = BrokerLog::info;
        Consumer<String> error = BrokerLog::error;
        loader.loadClass(ENTRY)
                .getMethod("run", Path.class, Path.class, Consumer.class, Consumer.class)
                .invoke(null, files.installation, files.home, info, error);
    }

    @Override
    public void doBeforeRequest(String address, RemotingCommand request) {
        for (RPCHook hook : hidden) {
            hook.doBeforeRequest(address, request);
        }
    }

    @Override
    public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {
        for (RPCHook hook : hidden) {
            hook.doAfterResponse(address, request, response);
        }
    }
}
