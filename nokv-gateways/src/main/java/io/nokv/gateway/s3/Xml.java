package io.nokv.gateway.s3;

import java.nio.charset.StandardCharsets;

/** A builder of the XML body of a response. */
final class Xml {
    /** A key, whose control characters must not be replaced. As in S3, they become references, which a parser of XML 1.0 rejects. */
    record Key(String text) {}

    private final StringBuilder text = new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");

    /** @param root has S3's namespace */
    static Xml of(String root) {
        Xml xml = new Xml();
        xml.text.append('<').append(root).append(" xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">");
        return xml;
    }

    Xml open(String name) {
        text.append('<').append(name).append('>');
        return this;
    }

    Xml close(String name) {
        text.append("</").append(name).append('>');
        return this;
    }

    Xml put(String name, Object value) {
        open(name);
        String raw = value instanceof Key key ? key.text : String.valueOf(value);
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            switch (c) {
                case '<' -> text.append("&lt;");
                case '>' -> text.append("&gt;");
                case '&' -> text.append("&amp;");
                case '"' -> text.append("&quot;");
                case '\r' -> text.append("&#13;");
                default -> {
                    if (c >= ' ' || c == '\n' || c == '\t') {
                        text.append(c);
                    } else {
                        text.append(value instanceof Key ? "&#" + (int) c + ";" : Character.toString(0xfffd));
                    }
                }
            }
        }
        return close(name);
    }

    byte[] bytes() {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
