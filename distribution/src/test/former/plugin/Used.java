// SPDX-License-Identifier: Apache-2.0
package plugin;

import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Notes which parts of a plug-in the gateway has used. */
public final class Used {

    public static final Set<String> PARTS = ConcurrentHashMap.newKeySet();

    private Used() {}

    static <T> T noting(String part, Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getDeclaringClass() != Object.class) {
                PARTS.add(part);
            }
            return method.invoke(target, args);
        }));
    }

    static long nanoTime(String part) {
        PARTS.add(part);
        return System.nanoTime();
    }
}
