package io.nokv.server.database;

import io.nokv.sql.engine.NokvSqlEngine;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The SQL engine of a database, which is opened on first use. Commands such as {@code import} and {@code push} never load its classes. Thread-safe. */
final class LazySql implements AutoCloseable {
    private final Supplier<NokvSqlEngine> opener;
    private @Nullable NokvSqlEngine engine;
    private boolean isClosed;

    LazySql(Supplier<NokvSqlEngine> opener) {
        this.opener = opener;
    }

    /** Returns the engine. After {@link #close}, it rejects every session. */
    synchronized NokvSqlEngine get() {
        if (engine == null) {
            engine = opener.get();
            if (isClosed) {
                engine.close();
            }
        }
        return engine;
    }

    @Override
    public void close() {
        NokvSqlEngine opened;
        synchronized (this) {
            isClosed = true;
            opened = engine;
        }
        if (opened != null) {
            opened.close();
        }
    }
}
