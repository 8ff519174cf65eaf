// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.collect;

import java.util.AbstractQueue;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue that takes 16 bytes while it is empty or has one element. Each connection has several queues, and most are empty
 * for most of the time. Its iterator cannot remove. For one thread.
 */
public final class SlimQueue<T> extends AbstractQueue<T> {
    /** Null, the only element, or {@link Many}, which is not empty. */
    private @Nullable Object content;

    private static final class Many<T> extends ArrayDeque<T> {
        private static final long serialVersionUID = 1;
    }

    @Override
    public boolean offer(T element) {
        if (content == null) {
            content = Objects.requireNonNull(element);
        } else {
            many().add(element);
        }
        return true;
    }

    @SuppressWarnings("unchecked")
    private Many<T> many() {
        if (content instanceof Many<?> many) {
            return (Many<T>) many;
        }
        Many<T> many = new Many<>();
        many.add((T) Objects.requireNonNull(content));
        content = many;
        return many;
    }

    @Override
    @SuppressWarnings("unchecked")
    public @Nullable T peek() {
        return (T) (content instanceof Many<?> many ? many.peek() : content);
    }

    @Override
    public @Nullable T poll() {
        T first = peek();
        if (content instanceof Many<?> many && many.size() > 1) {
            many.remove();
        } else {
            content = null;
        }
        return first;
    }

    @Override
    public boolean remove(Object element) {
        if (content instanceof Many<?> many && many.size() > 1) {
            return many.remove(element);
        }
        return element.equals(peek()) && poll() != null;
    }

    @Override
    public boolean removeIf(Predicate<? super T> test) {
        if (content == null) {
            return false;
        }
        Many<T> many = many();
        boolean isChanged = many.removeIf(test);
        content = many.isEmpty() ? null : many;
        return isChanged;
    }

    @Override
    public void clear() {
        content = null;
    }

    @Override
    public boolean isEmpty() {
        return content == null;
    }

    @Override
    public int size() {
        return content instanceof Many<?> many ? many.size() : content == null ? 0 : 1;
    }

    @Override
    public Iterator<T> iterator() {
        if (content instanceof Many<?>) {
            return Collections.unmodifiableCollection(many()).iterator();
        }
        return content == null
                ? Collections.emptyIterator()
                : List.of(element()).iterator();
    }
}
