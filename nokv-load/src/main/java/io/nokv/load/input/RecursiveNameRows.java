package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a plain {@code ls -R}: paragraphs with a directory as their heading, and one name on each further line. */
final class RecursiveNameRows implements RowSource {
    private final TextLines lines;
    private final ListingNames names;
    /** The directory of the current paragraph, as it was printed. */
    private String directory = "";
    private boolean atParagraph = true;

    RecursiveNameRows(TextLines lines, InputOptions options) {
        this.lines = lines;
        this.names = new ListingNames(options, List.of());
    }

    /**
     * Returns whether the first lines of a file start with a heading, and either list "." or have a further heading below the first.
     *
     * @param isGiven whether the user has chosen the format of ls, so that the first heading is enough
     */
    static boolean matches(List<String> first, boolean isGiven) {
        if (first.isEmpty() || !first.getFirst().endsWith(":")) {
            return false;
        }
        String top = first.getFirst().replaceFirst("/?:$", "/");
        return isGiven || top.equals("./") || first.stream().skip(1).anyMatch(line -> line.startsWith(top) && line.endsWith(":"))
                ;
    }

    @Override
    public InputFormat format() {
        return InputFormat.LS;
    }

    @Override
    public List<String> columns() {
        return List.of("path", "type");
    }

    /** A name has no type, because only its own heading shows that it is a directory. */
    @Override
    public @Nullable Row next() {
        for (byte[] bytes = lines.next(); bytes != null; bytes = lines.next()) {
            String line = new String(bytes, ISO_8859_1);
            boolean startsParagraph = atParagraph;
            atParagraph = line.isEmpty();
            try {
                Row row = line.isEmpty() ? null : startsParagraph ? heading(line) : entry(line);
                if (row != null) {
                    return row;
                }
            } catch (InputException e) {
                return Row.malformed(lines.number(), String.valueOf(e.getMessage()));
            }
        }
        return null;
    }

    private @Nullable Row heading(String line) {
        if (!line.endsWith(":")) {
            throw new InputException("expected a directory and a colon after an empty line of ls -R, but found "
                    + Cells.show(line.getBytes(ISO_8859_1)));
        }
        directory = line.substring(0, line.length() - 1);
        return row(names.ofLs("", directory, "-", null), "directory".getBytes(ISO_8859_1));
    }

    private @Nullable Row entry(String line) {
        int slash = line.indexOf('/');
        if (slash >= 0 && slash < line.length() - 1) {
            throw new InputException(Cells.show(line.getBytes(ISO_8859_1))
                    + " is not a name in the output of ls -R; it may be an error message");
        }
        return row(names.ofLs(directory, slash < 0 ? line : line.substring(0, slash), "-", null), null);
    }

    private @Nullable Row row(ListingNames.@Nullable Name name, byte @Nullable [] type) {
        return name == null ? null : new Row(lines.number(), Arrays.asList(name.path().getBytes(ISO_8859_1), type));
    }

    @Override
    public InputEnd end() {
        return new InputEnd(lines.terminatorState(true), 0, null, List.of());
    }
}
