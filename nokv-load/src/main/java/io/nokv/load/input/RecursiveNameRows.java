package io.nokv.load.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of a plain {@code ls -R}: paragraphs with a directory as their heading, and one name on each further line. */
final class RecursiveNameRows implements RowSource {
    private final TextLines lines;
    private final ListingNames names;
    /** The directory of the current paragraph, as it was printed. */
    private String directory = "";
    private boolean atParagraph = true;
    /** The paragraphs from the top to the current directory, innermost first. */
    private final Deque<Paragraph> open = new ArrayDeque<>();
    private Iterator<Row> files = Collections.emptyIterator();
    private final Deque<Paragraph> closed = new ArrayDeque<>();

    /** @param entries by the heading that each would have as a directory */
    private record Paragraph(String prefix, Map<String, Row> entries) {}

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
        return isGiven || top.equals("./")
                || first.stream().skip(1).anyMatch(line -> line.startsWith(top) && line.endsWith(":"));
    }

    @Override
    public InputFormat format() {
        return InputFormat.LS;
    }

    @Override
    public List<String> columns() {
        return List.of("path", "type");
    }

    /** Only its own heading shows that a name is a directory. So a name becomes a file when the listing has left its parent. */
    @Override
    public @Nullable Row next() {
        while (!files.hasNext()) {
            if (!closed.isEmpty()) {
                files = closed.remove().entries().values().iterator();
                continue;
            }
            byte[] bytes = lines.next();
            if (bytes == null && open.isEmpty()) {
                return null;
            } else if (bytes == null) {
                closed.add(open.pop());
                continue;
            }
            Row row = read(new String(bytes, ISO_8859_1));
            if (row != null) {
                return row;
            }
        }
        return files.next();
    }

    private @Nullable Row read(String line) {
        boolean startsParagraph = atParagraph;
        atParagraph = line.isEmpty();
        try {
            if (startsParagraph && !line.isEmpty()) {
                return heading(line);
            } else if (!line.isEmpty()) {
                addEntry(line);
            }
            return null;
        } catch (InputException e) {
            return Row.malformed(lines.number(), String.valueOf(e.getMessage()));
        }
    }

    private @Nullable Row heading(String line) {
        if (!line.endsWith(":")) {
            throw new InputException("expected a directory and a colon after an empty line of ls -R, but found "
                    + Cells.show(line.getBytes(ISO_8859_1)));
        }
        directory = line.substring(0, line.length() - 1);
        while (!open.isEmpty() && !directory.startsWith(open.element().prefix())) {
            closed.add(open.pop());
        }
        if (!open.isEmpty()) {
            open.element().entries().remove(directory);
        }
        open.push(new Paragraph(directory.endsWith("/") ? directory : directory + "/", new LinkedHashMap<>()));
        return row(names.ofLs("", directory, "-", null), "directory".getBytes(ISO_8859_1));
    }

    private void addEntry(String line) {
        int slash = line.indexOf('/');
        if (open.isEmpty() || (slash >= 0 && slash < line.length() - 1)) {
            throw new InputException(Cells.show(line.getBytes(ISO_8859_1))
                    + " is not a name in the output of ls -R; it may be an error message");
        }
        String name = slash < 0 ? line : line.substring(0, slash);
        if (name.equals(".") || name.equals("..")) {
            return;
        }
        Row row = row(names.ofLs(directory, name, "-", null), (slash < 0 ? "file" : "directory").getBytes(ISO_8859_1));
        if (row != null) {
            open.element().entries().put(open.element().prefix() + name, row);
        }
    }

    private @Nullable Row row(ListingNames.@Nullable Name name, byte[] type) {
        return name == null ? null : new Row(lines.number(), Arrays.asList(name.path().getBytes(ISO_8859_1), type));
    }

    @Override
    public InputEnd end() {
        return new InputEnd(lines.terminatorState(true), 0, null, List.of());
    }
}
