// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.api.report.AccessSource;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.cs.auth.Users;

/** The file of users, for the REST API.  Safe for any thread. */
final class FileUsers implements AccessSource.Users {

    private final UsersFile file;
    private final Runnable onChanged;

    /** @param onChanged returns when the change applies */
    FileUsers(Path path, Runnable onChanged) {
        file = new UsersFile(path);
        this.onChanged = onChanged;
    }

    @FunctionalInterface
    private interface Access<T> {
        T run() throws IOException;
    }

    @Override
    public List<String> names() {
        return inTurn(file::names);
    }

    @Override
    public String hashOf(String name, String password, boolean isForScram) {
        String fault = Users.nameFault(name);
        fault = fault == null && isForScram ? Users.scramNameFault(name) : fault;
        if (fault != null) {
            throw new IllegalArgumentException(fault);
        }
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        return (isForScram ? PasswordHash.ofScram(bytes) : PasswordHash.of(bytes)).text();
    }

    @Override
    public boolean put(String name, String hash) {
        return change(() -> file.put(name, PasswordHash.parse(hash)));
    }

    @Override
    public boolean delete(String name) {
        return change(() -> file.delete(name));
    }

    private boolean change(Access<Boolean> access) {
        boolean existed = inTurn(access);
        onChanged.run();
        return existed;
    }

    private synchronized <T> T inTurn(Access<T> access) {
        try {
            return access.run();
        } catch (IOException | IllegalArgumentException e) {
            throw new GatewayException(Category.RETRY, "the file of users cannot be used: " + e, e);
        }
    }
}
