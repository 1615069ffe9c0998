package io.nokv.sql.expr;

import io.nokv.sql.api.Column;

/** The conversions between OIDs and names for {@code regclass} and its relatives. A value of such a type is an OID that is shown as a name. */
public interface ObjectNames {
    /** Returns the name of the object, or the OID as text if there is no such object. */
    String name(Column.Type type, long oid, Frame frame);

    /** Returns the OID for a name or a number, or fails with the SQLSTATE for an undefined object of the type. */
    long oid(Column.Type type, String text, Frame frame);
}
