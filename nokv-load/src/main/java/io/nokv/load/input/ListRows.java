package io.nokv.load.input;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a plain list: one path per line, or paths that end with NUL, as from {@code find -print0}. */
final class ListRows implements RowSource {
    private final TextLines lines;
    private final InputOptions.Spaces spaces;

    ListRows(TextLines lines, InputOptions options) {
        this.lines = lines;
        boolean nulTerminated = isNulTerminated(lines);
        if (nulTerminated) {
            lines.terminateWith((byte) 0);
        }
        this.spaces = nulTerminated ? InputOptions.Spaces.KEEP : options.spaces();
    }

    static boolean isNulTerminated(TextLines lines) {
        return lines.count('\0') > lines.count('\n');
    }

    @Override
    public InputFormat format() {
        return InputFormat.LIST;
    }

    @Override
    public List<String> columns() {
        return List.of("path");
    }

    @Override
    public @Nullable Row next() {
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
            Object path = Cells.unquoted(line, spaces);
            if (path != null) {
                return new Row(lines.number(), List.of(path));
            }
        }
        return null;
    }
}
