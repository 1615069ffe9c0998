package io.nokv.sql.postgres;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.DirectChange;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlCatalog;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.session.CopyFormats;
import io.nokv.sql.session.CopyReceiver;
import io.nokv.sql.session.Portal;
import io.nokv.sql.session.Session;
import io.nokv.sql.session.Transaction;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The formats of COPY for one session, over either protocol. */
public record SessionCopyFormats(Session session) implements CopyFormats {
    private static final int PIECE_BYTES = 32 << 10;

    @Override
    public CopyReceiver receiver(CopyStatement statement) {
        SqlCatalog catalog = session.catalog();
        return CopyPathList.matches(statement, catalog) ? pathList(statement) : tableRows(statement, catalog);
    }

    private CopyReceiver pathList(CopyStatement statement) {
        Transaction transaction = session.transaction();
        transaction.beginCopy();
        return new CopyPathList(statement, session.mount(), transaction.settings().zone(),
                session.executor().isAdministrator(), session.executor().scratch(),
                this::change, notice -> {
                    if (transaction.settings().sendsNotices()) {
                        session.notices().accept(notice);
                    }
                });
    }

    private long change(DirectChange change) {
        return session.transaction().insert(change, List.of(List.of()), false);
    }

    /** Prepares the INSERT of a COPY. It receives intervals as text, because the column's fields give a number its unit. */
    private PreparedSql prepareInsert(CopyStatement statement, SqlCatalog catalog) {
        PreparedSql insert = session.prepare(CopyIn.insert(statement, catalog));
        return CopyFormat.isBinary(statement.options()) || !insert.parameters().contains(Column.Type.INTERVAL)
                ? insert
                : session.prepare(insert.sql(), insert.parameters().stream()
                        .map(type -> type == Column.Type.INTERVAL ? Column.Type.VARCHAR : Column.Type.NULL).toList());
    }

    private CopyReceiver tableRows(CopyStatement statement, SqlCatalog catalog) {
        PreparedSql prepared = prepareInsert(statement, catalog);
        session.transaction().beginCopy();
        AtomicBoolean hasBegun = new AtomicBoolean();
        ToLongFunction<List<List<Object>>> insert = batch -> session.transaction().insert(prepared, batch,
                hasBegun.getAndSet(true));
        return CopyRecords.matches(statement.options())
                ? new CopyRecords(statement.options(), CopyIn.columns(statement, catalog), prepared.parameters(),
                        session.executor().isAdministrator(), session.executor().scratch(),
                        insert)
                : new CopyIn(statement, catalog, prepared, StatementParser.MAX_BYTES,
                        insert);
    }

    @Override
    public SqlResult pieces(CopyStatement statement, Portal query) {
        CopyOut copy = CopyOut.of(statement.options(), query.columns, session.transaction().settings().zone());
        session.transaction().start(query, true);
        return new SqlResult() {
            private boolean hasBegun;

            @Override
            public long updateCount() {
                return -1;
            }

            @Override
            public Object @Nullable [] next() {
                if (hasBegun && query.hasEnded()) {
                    return null;
                }
                ByteBuf piece = Unpooled.buffer();
                try {
                    if (!hasBegun && copy.hasHeader()) {
                        copy.header(piece);
                    }
                    hasBegun = true;
                    long rows = 0;
                    for (Object[] row; piece.writerIndex() < PIECE_BYTES && (row = query.next()) != null; rows++) {
                        copy.row(piece, row);
                    }
                    if (query.hasEnded() && copy.isBinary()) {
                        copy.trailer(piece);
                    }
                    return new Object[]{ByteBufUtil.getBytes(piece), rows};
                } finally {
                    piece.release();
                }
            }

            @Override
            public void pause() {
                query.pause();
            }

            @Override
            public void close() {
                query.close();
            }
        };
    }
}
