// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.MalformedJsonException;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads JSON as leniently as Gson does, but refuses what has no clear meaning: an object that has a property twice, and text that is not Unicode. Limits the number of values, because each takes a hundred times its two bytes.
 */
final class UniqueNameReader extends JsonReader {

    static final int MAX_VALUES = 200_000;

    /** Names in the objects that have begun and not ended, the innermost first. */
    private final Deque<Set<String>> names = new ArrayDeque<>();

    private int values;

    UniqueNameReader(String json) {
        super(new StringReader(json));
    }

    @Override
    public void beginObject() throws IOException {
        count();
        super.beginObject();
        names.push(new HashSet<>());
    }

    @Override
    public void endObject() throws IOException {
        super.endObject();
        names.pop();
    }

    /** @throws ApiException if the object had the name before */
    @Override
    public String nextName() throws IOException {
        String name = unicode(super.nextName());
        if (!names.element().add(name)) {
            throw ApiException.invalid("property", JsonMistake.shortened(name) + " is there twice", "once");
        }
        return name;
    }

    @Override
    public String nextString() throws IOException {
        count();
        return unicode(super.nextString());
    }

    @Override
    public void beginArray() throws IOException {
        count();
        super.beginArray();
    }

    @Override
    public boolean nextBoolean() throws IOException {
        count();
        return super.nextBoolean();
    }

    @Override
    public void nextNull() throws IOException {
        count();
        super.nextNull();
    }

    private void count() {
        if (++values > MAX_VALUES) {
            throw new ApiException(
                    ApiException.Code.TOO_LARGE, "body: too many values (expected: at most " + MAX_VALUES + ")");
        }
    }

    private String unicode(String text) throws MalformedJsonException {
        if (text.codePoints().anyMatch(each -> each >= Character.MIN_SURROGATE && each <= Character.MAX_SURROGATE)) {
            throw new MalformedJsonException("not valid Unicode at path " + getPreviousPath());
        }
        return text;
    }
}
