package io.nokv.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.jdbc.lexer.SqlLexer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * COPY over a connection of NoKV's driver, which may belong to a pool. The methods have the names of pgJDBC's class, and return the number of rows. No other
 * thread may use the connection meanwhile.
 */
public final class CopyClient {
    private static final int PIECE_BYTES = 256 << 10;

    private final Connection connection;

    /** The source of the pieces of COPY FROM. An empty piece is the last. */
    private interface Pieces {
        byte[] next() throws IOException;
    }

    /** The receiver of the pieces of COPY TO, each of which has whole rows. */
    private interface Target {
        void write(byte[] piece) throws IOException;
    }

    public CopyClient(Connection connection) {
        this.connection = connection;
    }

    /** Runs COPY FROM STDIN. If the input fails, so does the statement. */
    public long copyIn(String sql, InputStream from) throws SQLException, IOException {
        return send(sql, () -> from.readNBytes(PIECE_BYTES));
    }

    /** Runs COPY FROM STDIN, and sends the text in UTF-8. */
    public long copyIn(String sql, Reader from) throws SQLException, IOException {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        Writer encoder = new OutputStreamWriter(piece, UTF_8.newEncoder());
        char[] text = new char[8_192];
        return send(sql, new Pieces() {
            private boolean hasEnded;

            @Override
            public byte[] next() throws IOException {
                piece.reset();
                while (!hasEnded && piece.size() < PIECE_BYTES) {
                    int length = from.read(text);
                    hasEnded = length < 0;
                    if (hasEnded) {
                        encoder.close();
                    } else {
                        encoder.write(text, 0, length);
                    }
                }
                return piece.toByteArray();
            }
        });
    }

    private long send(String sql, Pieces pieces) throws SQLException, IOException {
        try (PreparedStatement copy = prepare(sql)) {
            if (copy.getParameterMetaData().getParameterCount() != 2) {
                throw new SQLException("copyIn needs a statement COPY ... FROM STDIN", "42809");
            }
            long offset = 0;
            try {
                for (byte[] piece = pieces.next(); piece.length > 0; piece = pieces.next()) {
                    execute(copy, offset, piece);
                    offset += piece.length;
                }
            } catch (IOException | RuntimeException | Error e) {
                try {
                    execute(copy, -1, null); // The wrong offset fails the statement on the server.
                } catch (SQLException failed) {
                    e.addSuppressed(failed);
                }
                throw e;
            }
            return execute(copy, offset, null);
        }
    }

    private PreparedStatement prepare(String sql) throws SQLException {
        if (!SqlLexer.firstWord(sql).equals("COPY")) {
            throw new SQLException("the statement is no COPY", "42809");
        }
        return connection.prepareStatement(sql);
    }

    private static long execute(PreparedStatement copy, long offset, byte @Nullable [] piece) throws SQLException {
        copy.setLong(1, offset);
        copy.setBytes(2, piece);
        return copy.executeLargeUpdate();
    }

    /** Runs COPY TO STDOUT. */
    public long copyOut(String sql, OutputStream to) throws SQLException, IOException {
        return receive(sql, to::write);
    }

    /** Runs COPY TO STDOUT in the format text or CSV. */
    public long copyOut(String sql, Writer to) throws SQLException, IOException {
        return receive(sql, piece -> to.append(UTF_8.newDecoder().decode(ByteBuffer.wrap(piece))));
    }

    private long receive(String sql, Target target) throws SQLException, IOException {
        try (PreparedStatement copy = prepare(sql)) {
            if (copy.getParameterMetaData().getParameterCount() != 0) {
                throw new SQLException("copyOut needs a statement COPY ... TO STDOUT without parameters", "42809");
            }
            long rows = 0;
            try (ResultSet pieces = copy.executeQuery()) {
                while (pieces.next()) {
                    target.write(pieces.getBytes(1));
                    rows += pieces.getLong(2);
                }
            }
            return rows;
        }
    }
}
