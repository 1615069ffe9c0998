package io.nokv.sql.plan;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.validate.SqlValidator;

/**
 * The types of a statement's parameters in the order of its text. The validator's own list is in the order of the tree,
 * which has the conditions of a CASE before its results.
 */
final class ParameterTypes extends SqlBasicVisitor<Void> {
    private final SqlValidator validator;
    private final List<Column.Type> types = new ArrayList<>();

    private ParameterTypes(SqlValidator validator) {
        this.validator = validator;
    }

    static List<Column.Type> of(SqlNode validated, SqlValidator validator) {
        ParameterTypes found = new ParameterTypes(validator);
        validated.accept(found);
        return List.copyOf(found.types);
    }

    /** Returns the types of a statement that has two parts. The second list has an entry for every parameter. */
    static List<Column.Type> merged(List<Column.Type> first, List<Column.Type> second) {
        List<Column.Type> types = new ArrayList<>(second);
        for (int i = 0; i < first.size(); i++) {
            set(types, i, first.get(i));
        }
        return types;
    }

    private static void set(List<Column.Type> types, int index, Column.Type type) {
        if (types.get(index) == Column.Type.NULL) {
            types.set(index, type);
        } else if (type != Column.Type.NULL && type != types.get(index)) {
            throw SqlState.INDETERMINATE_PARAMETER.failure("inconsistent types deduced for parameter $" + (index + 1)
                    + ": " + types.get(index) + " and " + type);
        }
    }

    @Override
    public Void visit(SqlDynamicParam parameter) {
        while (types.size() <= parameter.getIndex()) {
            types.add(Column.Type.NULL);
        }
        RelDataType type = validator.getValidatedNodeTypeIfKnown(parameter);
        if (type != null) {
            set(types, parameter.getIndex(), ResultColumns.shown(type));
        }
        return null;
    }
}
