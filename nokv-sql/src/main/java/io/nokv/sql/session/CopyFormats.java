package io.nokv.sql.session;

import io.nokv.sql.api.SqlResult;
import io.nokv.sql.parse.CopyStatement;

/** The data formats of COPY, which PostgreSQL's protocol defines. */
public interface CopyFormats {
    /** Begins COPY FROM in the session's transaction. */
    CopyReceiver receiver(CopyStatement statement);

    /** Starts the query of COPY TO, and returns rows with a piece of the data and the number of the query's rows in that piece. */
    SqlResult pieces(CopyStatement statement, Portal query);
}
