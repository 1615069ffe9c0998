package io.nokv.server.cli.sql;

import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The output format {@code nul}, for {@code xargs -0}: one column of paths, each as its raw bytes and a NUL. Such a list often feeds {@code rm}, so a value
 * that is not exactly one path is an error.
 */
final class NulSeparatedPaths {
    private NulSeparatedPaths() {}

    /** Returns the number of paths. */
    static long write(ResultSet rows, OutputStream out) throws SQLException {
        int columns = rows.getMetaData().getColumnCount();
        if (columns != 1) {
            throw new SQLException("the format nul needs one column of paths, but the result has " + columns, "0A000");
        }
        long count = 0;
        while (rows.next()) {
            byte[] path = bytesOf(rows.getString(1), ++count);
            try {
                // One write for each path, so that a full buffer is never flushed in the middle of one.
                out.write(Arrays.copyOf(path, path.length + 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return count;
    }

    private static byte[] bytesOf(@Nullable String text, long row) throws SQLException {
        String failure = "cannot write row " + row + " as a path: ";
        if (text == null || text.isEmpty()) {
            throw new SQLException(failure + "it is NULL or empty", "22004");
        }
        try {
            byte[] path = NameEscapes.unescape(text);
            for (byte b : path) {
                if (b == 0) {
                    throw new SQLException(failure + "it contains a NUL", "22023");
                }
            }
            return path;
        } catch (NamespaceException e) {
            throw new SQLException(failure + e.getMessage(), "22023", e);
        }
    }
}
