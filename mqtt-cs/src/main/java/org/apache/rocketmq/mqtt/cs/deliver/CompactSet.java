// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;

/**
 * Distinct elements in the order of their addition. Most sessions have a few, and a list takes least memory; some have
 * 100,000, and a list would be searched for each removal. Event loop only.
 */
final class CompactSet<T> extends AbstractCollection<T> {
    private static final int MOST_IN_LIST = 32;

    private Collection<T> elements = new ArrayList<>(2);

    /** The element must be new. */
    @Override
    public boolean add(T element) {
        if (elements.size() == MOST_IN_LIST) {
            elements = new LinkedHashSet<>(elements);
        }
        return elements.add(element);
    }

    @Override
    public boolean remove(Object element) {
        return elements.remove(element);
    }

    @Override
    public void clear() {
        elements.clear();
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
