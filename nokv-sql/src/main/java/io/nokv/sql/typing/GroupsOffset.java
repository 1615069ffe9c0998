package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.NamedType;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;

/**
 * The mark that makes the offset of a RANGE frame a number of peer groups, which gives a GROUPS frame. The planner moves an offset into a column, so
 * the mark is its type: OID, which no offset that a user writes can have.
 */
public final class GroupsOffset {
    public static final String NAME = "nokv_groups";

    private GroupsOffset() {}

    static void register(FunctionTable table) {
        table.add(NAME, Signature.of(Column.Type.OID, List.of(Column.Type.BIGINT),
                Computed.ofSession(NAME, (count, _) -> count[0])));
    }

    public static boolean isMarked(RelDataType offset) {
        return NamedType.idOf(offset) == Column.Type.OID;
    }
}
