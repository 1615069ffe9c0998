package io.nokv.sql.parse;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TypeSystem;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.function.Builtins;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.TypeFactory;
import io.nokv.sql.typing.TypedValidator;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.apache.calcite.config.CalciteConnectionConfigImpl;
import org.apache.calcite.config.CalciteConnectionProperty;
import org.apache.calcite.config.CalciteSystemProperty;
import org.apache.calcite.config.NullCollation;
import org.apache.calcite.jdbc.CalciteSchema;
import org.apache.calcite.prepare.CalciteCatalogReader;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.validate.SqlConformanceEnum;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;

/** Calcite's validator and catalog as this engine wants them. */
public final class SqlGrammar {
    private final RelDataTypeFactory types;
    private final CalciteCatalogReader catalog;

    public SqlGrammar() {
        this(Dialect.NOKV);
    }

    public SqlGrammar(Dialect dialect) {
        this.types = new TypeFactory(TypeSystem.INSTANCE, dialect);
        if (!CalciteSystemProperty.DEFAULT_CHARSET.value().equals("UTF-8")) {
            throw new IllegalStateException("Calcite was loaded with charset "
                    + CalciteSystemProperty.DEFAULT_CHARSET.value()
                    + "; saffron.properties of this module must be found by the context class loader first");
        }
        CalciteSchema root = Catalog.forCalcite(FunctionOperator::of);
        Properties properties = new Properties();
        properties.setProperty(CalciteConnectionProperty.CASE_SENSITIVE.camelName(), "false");
        this.catalog = new CalciteCatalogReader(root, List.of(Catalog.SCHEMA), types,
                new CalciteConnectionConfigImpl(properties));
    }

    public RelDataTypeFactory types() {
        return types;
    }

    public CalciteCatalogReader catalog() {
        return catalog;
    }

    /**
     * One validator per statement.
     *
     * @param deadline throws when the statement has had its time
     */
    public SqlValidator validator(Runnable deadline) {
        return new TimedValidator(catalog, types, deadline);
    }

    /** Calcite drops the groups that CUBE and ROLLUP make twice when they name a column twice; PostgreSQL has them twice. */
    private static void requireDistinctColumns(SqlNode item) {
        if (!(item instanceof SqlCall call)) {
            return;
        }
        if (call.getKind() == SqlKind.GROUPING_SETS) {
            call.getOperandList().forEach(SqlGrammar::requireDistinctColumns);
        }
        if (call.getKind() != SqlKind.CUBE && call.getKind() != SqlKind.ROLLUP) {
            return;
        }
        Set<String> columns = new HashSet<>();
        for (SqlNode operand : call.getOperandList()) {
            List<SqlNode> within = operand instanceof SqlCall row && row.getKind() == SqlKind.ROW
                    ? row.getOperandList()
                    : operand instanceof SqlNodeList list ? list : List.of(operand);
            for (SqlNode column : within) {
                if (!columns.add(column.toString())) {
                    throw SqlState.NOT_SUPPORTED.failure(call.getKind() + " with a column twice is not supported");
                }
            }
        }
    }

    private static final class TimedValidator extends TypedValidator {
        private final Runnable deadline;

        TimedValidator(CalciteCatalogReader catalog, RelDataTypeFactory types, Runnable deadline) {
            super(OperatorTable.INSTANCE, catalog, types,
                    SqlValidator.Config.DEFAULT.withConformance(SqlConformanceEnum.LENIENT)
                            .withIdentifierExpansion(true).withDefaultNullCollation(NullCollation.HIGH),
                    Builtins.of(Dialect.of(types)));
            this.deadline = deadline;
        }

        /** The first clause to be validated after FROM. */
        @Override
        protected void validateWhereClause(SqlSelect select) {
            CommonColumns.qualify(select, this);
            if (select.getFetch() instanceof SqlCall choice && choice.getOperator() == RowChoice.OF_SORTED
                    && choice.operand(2) instanceof SqlDynamicParam rows) {
                setValidatedNodeType(rows, typeFactory.createSqlType(SqlTypeName.BIGINT));
            }
            super.validateWhereClause(select);
        }

        @Override
        protected void validateHavingClause(SqlSelect select) {
            InputColumns.qualifyInHaving(select, this);
            super.validateHavingClause(select);
        }

        @Override
        protected void validateOrderList(SqlSelect select) {
            InputColumns.qualifyInOrderBy(select, this);
            super.validateOrderList(select);
        }

        @Override
        protected void validateGroupClause(SqlSelect select) {
            super.validateGroupClause(select);
            if (select.getGroup() != null) {
                select.getGroup().forEach(SqlGrammar::requireDistinctColumns);
            }
        }

        @Override
        public RelDataType deriveType(SqlValidatorScope scope, SqlNode expression) {
            deadline.run();
            return super.deriveType(scope, expression);
        }
    }
}
