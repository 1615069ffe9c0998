package io.nokv.sql.parse.syntax;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.CursorStatement;

/** The parser for DECLARE, FETCH, MOVE and CLOSE, each after its first keyword. */
final class CursorParser {
    private final TokenStream in;

    CursorParser(TokenStream in) {
        this.in = in;
    }

    CursorStatement declare() {
        String name = in.name();
        boolean binary = false;
        while (!in.accept("CURSOR")) {
            if (in.is("SCROLL")) {
                throw SqlState.NOT_SUPPORTED.failure("SCROLL cursors are not supported").withHint("use NO SCROLL");
            }
            // Every cursor is insensitive, because it reads one version.
            if (in.accept("BINARY")) {
                binary = true;
            } else if (!in.accept("INSENSITIVE") && !in.accept("ASENSITIVE")) {
                in.expect("NO", "SCROLL");
            }
        }
        boolean hold = in.accept("WITH");
        if (hold || in.accept("WITHOUT")) {
            in.expect("HOLD");
        }
        in.expect("FOR");
        return new CursorStatement.Declare(name, hold, binary, in.innerStatement());
    }

    /** @param show false for MOVE */
    CursorStatement fetch(boolean show) {
        long rows = 1;
        if (in.accept("ALL")) {
            rows = CursorStatement.ALL;
        } else if (in.accept("FORWARD")) {
            rows = in.accept("ALL") ? CursorStatement.ALL : count(1);
        } else if (in.accept("RELATIVE")) {
            rows = count(0);
            if (show && rows > 1) {
                throw SqlState.NOT_SUPPORTED.failure("FETCH RELATIVE is not supported")
                        .withHint("use MOVE and FETCH NEXT");
            }
        } else if (in.accept("PRIOR") || in.accept("BACKWARD") || in.accept("FIRST") || in.accept("LAST")
                || in.accept("ABSOLUTE")) {
            count(0);
            in.accept("ALL");
            rows = CursorStatement.BACK;
        } else if (!in.accept("NEXT")) {
            rows = count(1);
        }
        if (!in.accept("FROM")) {
            in.accept("IN");
        }
        return new CursorStatement.Fetch(in.name(), rows, show);
    }

    private long count(long omitted) {
        boolean back = !in.accept("+") && in.accept("-");
        Long written = in.integer();
        return back ? CursorStatement.BACK : written == null ? omitted : written;
    }

    CursorStatement close() {
        return new CursorStatement.Close(in.accept("ALL") ? null : in.name());
    }
}
