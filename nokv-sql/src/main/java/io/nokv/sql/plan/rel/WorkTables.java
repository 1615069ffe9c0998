package io.nokv.sql.plan.rel;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.NamedType;
import java.util.HashSet;
import java.util.Set;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.TableSpool;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.schema.TransientTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.Util;

/** The table that a recursive query has of its own rows. */
public final class WorkTables {
    private WorkTables() {}

    public static boolean isOne(TableScan scan) {
        return scan.getTable().unwrap(TransientTable.class) != null;
    }

    public static String name(TableScan scan) {
        return Util.last(scan.getTable().getQualifiedName());
    }

    public static String name(RepeatUnion recursion) {
        return Util.last(recursion.getTransientTable().getQualifiedName());
    }

    /** Fails with 42804 if the step widens a column, because the step was typed with the first part's types. */
    public static void requireSeedTypes(RepeatUnion recursion) {
        for (RelDataTypeField field : recursion.getSeedRel().getRowType().getFieldList()) {
            RelDataType overall = recursion.getRowType().getFieldList().get(field.getIndex()).getType();
            if (NamedType.idOf(field.getType()) != NamedType.idOf(overall) && !SqlTypeUtil.inCharFamily(overall)) {
                throw SqlState.DATATYPE_MISMATCH
                        .failure(
                                "a column of a recursive query has different types in the non-recursive and the "
                                        + "recursive term; CAST it in the non-recursive term");
            }
        }
    }

    /** A text that each round computes would be cut off at the length that it has in the first part. */
    public static void requireRoom(RepeatUnion recursion) {
        RelNode step = recursion.getIterativeRel();
        while (step instanceof TableSpool spool) {
            step = spool.getInput();
        }
        for (RelDataTypeField field : recursion.getRowType().getFieldList()) {
            RelDataType type = field.getType();
            if (step instanceof Project project && project.getProjects().get(field.getIndex()) instanceof RexCall
                    && SqlTypeUtil.inCharFamily(type) && type.getPrecision() != RelDataType.PRECISION_NOT_SPECIFIED) {
                throw SqlState.DATATYPE_MISMATCH
                        .failure("column " + field.getName() + " of recursive query '" + name(recursion) + "' has type "
                                + type + " in the non-recursive term, which may be too short for the values of"
                                + " the recursive term; CAST it to VARCHAR in the non-recursive term");
            }
        }
    }

    /** A subquery is answered once for all rounds, so that it cannot look at one; as in PostgreSQL. */
    public static void refuseIn(RelNode subQuery) {
        Set<String> read = outerIn(subQuery);
        if (!read.isEmpty()) {
            throw SqlState.NOT_SUPPORTED.failure("recursive reference to query '" + read.iterator().next()
                    + "' must not appear within a subquery");
        }
    }

    /** Returns the names of the enclosing recursive queries whose rows a query reads. */
    public static Set<String> outerIn(RelNode subQuery) {
        Set<String> read = new HashSet<>();
        Set<String> own = new HashSet<>();
        subQuery.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode rel) {
                if (rel instanceof TableScan scan && isOne(scan)) {
                    read.add(name(scan));
                } else if (rel instanceof RepeatUnion recursion) {
                    own.add(name(recursion));
                }
                return super.visit(rel);
            }
        });
        read.removeAll(own);
        return read;
    }
}
