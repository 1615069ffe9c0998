package io.nokv.sql.avatica;

import io.nokv.base.system.WaitFree;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The plans of a prepared statement. JDBC declares the types of parameters only with their values, so an execution whose
 * types differ from the inferred ones needs another plan. A string has no type, like a string literal.
 */
final class TypedStatement {
    private static final Set<String> TYPE_ERRORS = Set.of(SqlState.INDETERMINATE_PARAMETER.code(),
            SqlState.DATATYPE_MISMATCH.code(), SqlState.UNDEFINED_FUNCTION.code(), "42725");
    private static final List<Column.Type> PROVISIONAL_TYPES = List.of(Column.Type.BIGINT, Column.Type.TIMESTAMP,
            Column.Type.BOOLEAN);

    private final PreparedSql inferred;
    private final boolean provisional;
    private List<Column.Type> declared = List.of();
    private PreparedSql latest;

    private TypedStatement(PreparedSql inferred, boolean provisional) {
        this.provisional = provisional;
        this.inferred = inferred;
        this.latest = inferred;
    }

    /** Prepares a statement. One that is valid only with declared types, such as {@code ? + ?}, is described provisionally. */
    static TypedStatement prepare(SqlSession session, String sql) {
        try {
            return new TypedStatement(session.prepare(sql), false);
        } catch (SqlFailure untyped) {
            if (!untyped.sqlState().equals(SqlState.SYNTAX_ERROR.code())) {
                session.requireNotAborted();
            }
            int marks = TYPE_ERRORS.contains(untyped.sqlState())
                    ? (int) sql.chars().filter(c -> c == '?' || c == '$').count()
                    : 0;
            for (Column.Type type : marks == 0 ? List.<Column.Type>of() : PROVISIONAL_TYPES) {
                try {
                    return new TypedStatement(session.prepare(sql, Collections.nCopies(marks, type)), true);
                } catch (SqlFailure typed) {
                    untyped.addSuppressed(typed);
                }
            }
            throw untyped;
        }
    }

    PreparedSql inferred() {
        return inferred;
    }

    /** Returns the plan for the types of one execution. */
    PreparedSql planFor(List<Column.Type> types, SqlSession session) {
        // A provisional type says nothing about a NULL: the other values decide its type.
        boolean undecided = provisional && types.contains(Column.Type.NULL)
                && IntStream.range(0, types.size()).anyMatch(i -> declaration(types, i) != Column.Type.NULL);
        if (!undecided && fits(types, inferred.parameters())) {
            return inferred;
        }
        if (!fits(types, declared)) {
            WaitFree.refuse();
            List<Column.Type> wanted = new ArrayList<>(types.size());
            for (int i = 0; i < types.size(); i++) {
                wanted.add(declaration(types, i));
            }
            latest = session.retype(inferred, wanted);
            declared = wanted;
        }
        return latest;
    }

    private boolean fits(List<Column.Type> types, List<Column.Type> planned) {
        if (planned.size() != types.size()) {
            return false;
        }
        for (int i = 0; i < types.size(); i++) {
            Column.Type type = declaration(types, i);
            boolean open = types.get(i) == Column.Type.NULL
                    || (type == Column.Type.NULL && planned.get(i) == inferred.parameters().get(i));
            if (!open && type != planned.get(i)) {
                return false;
            }
        }
        return true;
    }

    /** A string is declared only where an array was inferred: in {@code array || ?} it is then an element. */
    private Column.Type declaration(List<Column.Type> types, int i) {
        Column.Type type = types.get(i);
        return type == Column.Type.VARCHAR && inferred.parameters().get(i).element() == null ? Column.Type.NULL : type;
    }
}
