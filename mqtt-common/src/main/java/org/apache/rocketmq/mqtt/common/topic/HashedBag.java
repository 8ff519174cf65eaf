// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.topic;

/** @deprecated use {@link HashedMultiset} */
@Deprecated
public final class HashedBag {

    private final HashedMultiset texts = new HashedMultiset();

    public boolean mayContain(String text) {
        return texts.mayContain(text);
    }

    public int size() {
        return texts.size();
    }

    public boolean add(String text) {
        return texts.add(text);
    }

    public boolean remove(String text) {
        return texts.remove(text);
    }
}
