package io.nokv.load.input;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The messages for a line that is not valid JSON. The parser's own messages name its classes and options, which mean nothing to a user. */
final class JsonErrors {
    static final String NOT_UTF8 = "the text is not valid UTF-8; name the file's encoding";
    private static final String ENDS_EARLY = "the line ends before the object does; each object must be complete on one line";
    private static final String DUPLICATE = "Duplicate field '";
    private static final int SHOWN_BYTES = 24;

    /** A part of the parser's message, and the cause that it stands for. The first match applies. */
    private static final List<Map.Entry<String, String>> CAUSES = List.of(Map.entry("end-of-input", ENDS_EARLY),
            Map.entry("Invalid UTF-8", NOT_UTF8),
            Map.entry("comment", "comments are not allowed"),
            Map.entry("Unexpected character (''' ", "names and strings need double quotes"),
            Map.entry("Unexpected character ('}' (code 125)): was expecting double-quote",
                    "a comma must not follow the last field"),
            Map.entry("Unexpected character (']' (code 93)): expected a", "a comma must not follow the last element"),
            Map.entry("double-quote to start", "expected a field name in double quotes"),
            Map.entry("expecting comma", "expected a comma; a double quote inside a string needs a backslash"),
            Map.entry("expecting a colon", "expected a colon after the field name"),
            Map.entry("escape", "a backslash or a control character in a string must be escaped, as in \\\\ and \\t"),
            Map.entry("umeric value", "the number is malformed"),
            Map.entry("close marker", "the closing bracket matches no opening bracket"));

    private JsonErrors() {}

    static String describe(JsonProcessingException error, byte[] line) {
        String original = error.getOriginalMessage();
        if (error instanceof StreamConstraintsException) {
            return "invalid JSON: a value is too long or too deeply nested";
        }
        if (error instanceof JsonEOFException) {
            return "invalid JSON: " + ENDS_EARLY;
        }
        if (original.startsWith(DUPLICATE)) {
            return "invalid JSON: the field \"" + original.substring(DUPLICATE.length(), original.lastIndexOf('\''))
                    + "\" appears twice";
        }
        return "invalid JSON" + place(error.getLocation(), line) + ": " + cause(original);
    }

    /** Describes an error in a document, whose text is not kept. */
    static String describe(JsonProcessingException error) {
        if (error instanceof JsonEOFException || error.getOriginalMessage().contains("end-of-input")) {
            return "invalid JSON: the file ends inside a list or an object, so it may be truncated";
        }
        return describe(error, new byte[0]);
    }

    private static String cause(String original) {
        String values = "expected a string in double quotes, a number, a list, an object, true, false or null";
        if (original.startsWith("Unrecognized token") || original.startsWith("Non-standard token")) {
            return values;
        }
        return CAUSES.stream().filter(cause -> original.contains(cause.getKey())).map(Map.Entry::getValue).findFirst()
                .orElse(values);
    }

    /** The parser counts bytes, and the user counts characters. */
    private static String place(JsonLocation location, byte[] line) {
        if (location == null || line.length == 0) {
            return "";
        }
        int at = Math.clamp(location.getByteOffset(), 0, line.length);
        String before = new String(line, 0, at, StandardCharsets.UTF_8);
        int from = Math.max(0, at - (SHOWN_BYTES / 2));
        String near = new String(line, from, Math.min(SHOWN_BYTES, line.length - from), StandardCharsets.UTF_8);
        return " at character " + (before.codePointCount(0, before.length()) + 1) + ", near `"
                + near.replaceAll("[\\p{Cntrl}\\x{FFFD}]", " ").strip() + "`";
    }
}
