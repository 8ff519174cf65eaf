// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.mqtt.ds.capability.AccessRights;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/** A RocketMQ 5 with access control in its own process. The gateway's user has the rights of docs/start/existing-cluster.md. */
public final class SecuredRocketMq implements RocketMqUnderTest.Killable {

    private static final String AUTHENTICATION = "org.apache.rocketmq.auth.authentication.provider.";
    private static final String AUTHORIZATION = "org.apache.rocketmq.auth.authorization.provider.";
    private static final List<String> ACCESS_CONTROL = List.of(
            "authenticationEnabled=true",
            "authenticationProvider=" + AUTHENTICATION + "DefaultAuthenticationProvider",
            "authenticationMetadataProvider=" + AUTHENTICATION + "LocalAuthenticationMetadataProvider",
            "initAuthenticationUser={\"username\":\"administrator\",\"password\":\"admin-secret\"}",
            "innerClientAuthenticationCredentials={\"accessKey\":\"administrator\",\"secretKey\":\"admin-secret\"}",
            "authorizationEnabled=true",
            "authorizationProvider=" + AUTHORIZATION + "DefaultAuthorizationProvider",
            "authorizationMetadataProvider=" + AUTHORIZATION + "LocalAuthorizationMetadataProvider");

    private static final String GATEWAY = "gateway";
    private static final String SECRET = "gateway-secret";

    private final EmbeddedProcess process;
    private boolean knowsGateway;

    /** @param properties {@code key=value}, as in broker.conf */
    SecuredRocketMq(Path folder, String... properties) {
        process = broker(folder, properties);
    }

    /** Starts the process without a user for the gateway. */
    public static EmbeddedProcess broker(Path folder, String... properties) {
        return new EmbeddedProcess(
                folder,
                Stream.concat(ACCESS_CONTROL.stream(), Arrays.stream(properties))
                        .toArray(String[]::new));
    }

    /** Signs requests of SDK clients. */
    public static RPCHook administrator() {
        return new AclClientRPCHook(new SessionCredentials("administrator", "admin-secret"));
    }

    /** The gateway's user, as environment variables. */
    public static Map<String, String> gatewayKeys() {
        return Map.of("MQTT_ROCKETMQ_ACCESS_KEY", GATEWAY, "MQTT_ROCKETMQ_SECRET_KEY", SECRET);
    }

    /** Runs an {@code mqadmin} command line at one broker. */
    public static void runAsAdministrator(EmbeddedProcess broker, String command) {
        String[] words = Arrays.stream(command.replaceFirst("-c DefaultCluster", "-b " + broker.brokerAddr())
                        .replace(AccessRights.SECRET, SECRET)
                        .split(" "))
                .skip(1)
                .map(word -> word.replace("'", ""))
                .toArray(String[]::new);
        MQAdminStartup.main0(words, administrator());
    }

    @Override
    public String nameServer() {
        return process.namesrvAddr();
    }

    @Override
    public void start() {
        process.start();
        if (!knowsGateway) {
            runAsAdministrator(
                    process,
                    "mqadmin createUser -n " + nameServer() + " -c DefaultCluster -u " + GATEWAY + " -p " + SECRET
                            + " -t Normal");
            AccessRights.commands(nameServer(), "DefaultCluster", GATEWAY)
                    .forEach(command -> runAsAdministrator(process, command));
            knowsGateway = true;
        }
    }

    @Override
    public void stop() {
        process.stop();
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        process.close();
    }
}
