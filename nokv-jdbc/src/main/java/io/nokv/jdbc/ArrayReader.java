package io.nokv.jdbc;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;

/** Converts the text of an array, as the server writes it, to a Java array with as many dimensions. */
final class ArrayReader {
    private final String text;
    private final ArrayElementType type;
    private int at;

    private ArrayReader(String text, ArrayElementType type) {
        this.text = text;
        this.type = type;
        // Explicit bounds may precede the elements. JDBC has no use for them.
        this.at = text.indexOf('{');
    }

    static Object[] read(String text, ArrayElementType type) {
        return new ArrayReader(text, type).array();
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
        return items.toArray((Object[]) Array.newInstance(nested ? items.get(0).getClass() : type.javaClass, 0));
    }

    private void addElement(List<Object> items) {
        StringBuilder element = new StringBuilder();
        boolean quoted = text.charAt(at) == '"';
        for (at += quoted ? 1 : 0; (quoted ? "\"" : ",}").indexOf(text.charAt(at)) < 0; at++) {
            at += text.charAt(at) == '\\' ? 1 : 0;
            element.append(text.charAt(at));
        }
        at += quoted ? 1 : 0;
        items.add(!quoted && "NULL".contentEquals(element) ? null : type.parser.apply(element.toString()));
    }
}
