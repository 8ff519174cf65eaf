// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;

/**
 * Distinct elements in the order of their addition. Most sessions have a few, and a list takes least memory; some have
 * 100,000, and a list would be searched for each removal. Event loop only.
 */
final class CompactSet<T> extends AbstractCollection<T> {
    private static final int MOST_IN_LIST = 32;

    private Collection<T> elements = List.of();

    /** The element must be new. */
    @Override
    public boolean add(T element) {
        if (elements instanceof List && elements.size() < MOST_IN_LIST) {
            elements = Ordered.with(elements, element);
            return true;
        }
        elements = elements instanceof List ? new LinkedHashSet<>(elements) : elements;
        return elements.add(element);
    }

    @Override
    public boolean remove(Object element) {
        if (!(elements instanceof List)) {
            return elements.remove(element);
        }
        int before = elements.size();
        elements = Ordered.without(elements, element);
        return elements.size() < before;
    }

    @Override
    public void clear() {
        elements = List.of();
    }

    @Override
    public Iterator<T> iterator() {
        return elements.iterator();
    }

    @Override
    public int size() {
        return elements.size();
    }
}
