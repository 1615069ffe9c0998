package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parser for the names that ls and tar print. Its strings have one character per byte. A name with two meanings is an {@link InputException}. */
final class ListingNames {
    static final String ARROW = " -> ";
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7][0-7]|[abfnrtv\\\\ :*=>@|])");
    /** The quotes and colours that ls uses on a terminal. */
    private static final Pattern DECORATED = Pattern.compile("'.*'|\".*'.*\"|.*\\e\\[.*", Pattern.DOTALL);

    /** A name, with the target of a link. */
    record Name(String path, @Nullable String target) {}

    private final InputOptions options;
    /** Whether ls -F has appended a sign for the type to the names. */
    private final boolean classified;

    ListingNames(InputOptions options, List<String> sample) {
        this.options = options;
        this.classified = sample.stream().anyMatch(line -> line.startsWith("d") && line.endsWith("/"));
    }

    /** Decodes the escapes of the C language. ls -b also escapes the characters that have a meaning in its output. */
    static String unescape(String text) {
        return text.indexOf('\\') < 0 ? text : ESCAPE.matcher(text).replaceAll(escape -> {
            String code = escape.group(1);
            int control = "abfnrtv".indexOf(code);
            char c = code.length() == 3
                    ? (char) Integer.parseInt(code, 8)
                    : control < 0 ? code.charAt(0) : "\007\b\f\n\r\t\013".charAt(control);
            return Matcher.quoteReplacement(String.valueOf(c));
        });
    }

    /** Splits the name of a link from its target. */
    static Name split(String text, String separator) {
        int at = text.indexOf(separator);
        if (at < 0 || at != text.lastIndexOf(separator)) {
            throw new InputException(
                    "cannot tell the name of the link " + show(text) + " from its target, because it must contain \""
                            + separator + "\" exactly once");
        }
        return new Name(text.substring(0, at), text.substring(at + separator.length()));
    }

    /**
     * Returns the path of an entry of ls, or null for "." and "..".
     *
     * @param size the exact size, which for a symlink is the length of its target
     */
    @Nullable
    Name ofLs(String directory, String printed, String mode, @Nullable String size) {
        String text = decode(printed);
        Name name = mode.startsWith("l") ? link(text, size) : new Name(withoutSign(text, mode), null);
        if (name.path.equals(".") || name.path.equals("..")) {
            return null;
        }
        String parent = decode(directory);
        return new Name(parent.isEmpty() || parent.endsWith("/") ? parent + name.path : parent + "/" + name.path,
                name.target);
    }

    /** The listing does not show whether ls has escaped its names, so the user must say it if that matters. */
    private String decode(String text) {
        Boolean escaped = options.escaped();
        if (!Objects.equals(escaped, false) && DECORATED.matcher(text).matches()) {
            throw new InputException(show(text)
                    + " seems to have the quotes or colours of a terminal; list with ls -N --color=never, or use "
                    + options.example("escaped", "false"));
        }
        if (escaped == null && text.indexOf('\\') >= 0 && ESCAPE.matcher(text).find()) {
            throw new InputException(show(text) + " may contain an escape; use " + options.example("escaped", "true")
                    + " for the output of ls -b, and otherwise " + options.example("escaped", "false"));
        }
        return Objects.equals(escaped, true) ? unescape(text) : text;
    }

    private String withoutSign(String name, String mode) {
        String sign = switch (mode.charAt(0)) {
            case 'd' -> "/";
            case 'p' -> "|";
            case 's' -> "=";
            default -> mode.indexOf('x') >= 0 ? "*" : "";
        };
        return (classified || sign.equals("/")) && name.length() > 1 && name.endsWith(sign)
                ? name.substring(0, name.length() - sign.length())
                : name;
    }

    /** The size shows where the target starts, and whether ls -F has appended a sign to it. */
    private static Name link(String text, @Nullable String size) {
        int length = size == null || size.length() > 4 ? 0 : Integer.parseInt(size);
        for (int sign = 0; sign <= 1 && length > 0; sign++) {
            int end = text.length() - sign;
            int arrow = end - length - ARROW.length();
            if (text.startsWith(ARROW, arrow) && (sign == 0 || "/*|=".indexOf(text.charAt(end)) >= 0)) {
                return new Name(text.substring(0, arrow), text.substring(end - length, end));
            }
        }
        return split(text, ARROW);
    }

    private static String show(String text) {
        return Cells.show(text.getBytes(ISO_8859_1));
    }
}
