package io.nokv.sql.expr;

import java.time.ZoneId;

/**
 * A value that nothing but the session's zone changes, such as a TIMESTAMP in the text of a statement. Plans are shared by
 * sessions of all zones, so that it is found when a statement runs; once for many rows.
 */
final class Zoned implements Expr {
    interface Value {
        Object in(ZoneId zone);
    }

    private record Known(ZoneId zone, Object value) {}

    private final Value value;
    /** The last answer; immutable, so that threads may pass it on without order. */
    private Known known;

    Zoned(Value value) {
        this.value = value;
    }

    @Override
    public Object eval(Object[] row, Frame frame) {
        return in(frame.zone());
    }

    Object in(ZoneId zone) {
        Known last = known;
        if (last == null || !last.zone.equals(zone)) {
            last = new Known(zone, value.in(zone));
            known = last;
        }
        return last.value;
    }
}
