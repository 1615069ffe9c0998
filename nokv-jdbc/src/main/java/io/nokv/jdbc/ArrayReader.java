package io.nokv.jdbc;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Converts the text of an array, as the server writes it, to a Java array with as many dimensions. */
final class ArrayReader {
    private final String text;
    private final Class<?> elementClass;
    private final Function<String, Object> parser;
    private int at;

    private ArrayReader(String text, Class<?> elementClass, Function<String, Object> parser) {
        this.text = text;
        this.elementClass = elementClass;
        this.parser = parser;
        // Explicit bounds may precede the elements. JDBC has no use for them.
        this.at = text.indexOf('{');
    }

    static Object[] read(String text, Class<?> elementClass, Function<String, Object> parser) {
        return new ArrayReader(text, elementClass, parser).array();
    }

    private Object[] array() {
        List<Object> items = new ArrayList<>();
        boolean nested = text.charAt(at + 1) == '{';
        while (text.charAt(at) != '}' && text.charAt(++at) != '}') {
            if (nested) {
                items.add(array());
            } else {
                addElement(items);
            }
        }
        at++;
        return items.toArray((Object[]) Array.newInstance(nested ? items.get(0).getClass() : elementClass, 0));
    }

    private void addElement(List<Object> items) {
        StringBuilder element = new StringBuilder();
        boolean quoted = text.charAt(at) == '"';
        for (at += quoted ? 1 : 0; (quoted ? "\"" : ",}").indexOf(text.charAt(at)) < 0; at++) {
            at += text.charAt(at) == '\\' ? 1 : 0;
            element.append(text.charAt(at));
        }
        at += quoted ? 1 : 0;
        items.add(!quoted && "NULL".contentEquals(element) ? null : parser.apply(element.toString()));
    }
}
