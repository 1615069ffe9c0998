package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TypeSystem;
import io.nokv.sql.composite.WholeRows;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parameter.ParameterValidator;
import io.nokv.sql.pgcatalog.CatalogFunctions;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.TypeFactory;
import io.nokv.sql.typing.ViewAlias;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.calcite.config.CalciteConnectionConfigImpl;
import org.apache.calcite.config.CalciteConnectionProperty;
import org.apache.calcite.config.CalciteSystemProperty;
import org.apache.calcite.config.NullCollation;
import org.apache.calcite.jdbc.CalciteSchema;
import org.apache.calcite.prepare.CalciteCatalogReader;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.runtime.CalciteContextException;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.validate.AggregatingScope;
import org.apache.calcite.sql.validate.ListScope;
import org.apache.calcite.sql.validate.SelectScope;
import org.apache.calcite.sql.validate.SqlConformanceEnum;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;

/** Calcite's validator and catalog as this engine wants them. */
public final class SqlGrammar {
    private static final CalciteConnectionConfigImpl CASE_INSENSITIVE = new CalciteConnectionConfigImpl(
            new Properties())
            .set(CalciteConnectionProperty.CASE_SENSITIVE, "false");

    private final RelDataTypeFactory types;
    private final CalciteCatalogReader catalog;
    /** The built-in schemas. Calcite would sort and copy them for each request. */
    private final Map<String, CalciteSchema> builtIn;

    public SqlGrammar() {
        this(Dialect.POSTGRESQL);
    }

    public SqlGrammar(Dialect dialect) {
        this.types = new TypeFactory(TypeSystem.INSTANCE, dialect);
        if (!CalciteSystemProperty.DEFAULT_CHARSET.value().equals("UTF-8")) {
            throw new IllegalStateException(
                    "Calcite was initialized with the charset " + CalciteSystemProperty.DEFAULT_CHARSET.value()
                            + " instead of UTF-8; put the nokv-sql jar, which contains saffron.properties, first on "
                            + "the class path");
        }
        CalciteSchema root = Catalog.forCalcite(FunctionOperator::of);
        this.builtIn = root.getSubSchemaMap();
        this.catalog = reader(root);
    }

    private SqlGrammar(SqlGrammar shared, Collection<TableDefinition> defined,
            List<TableDefinition.Relation> returned) {
        this.types = shared.types;
        this.builtIn = shared.builtIn;
        this.catalog = reader(Catalog.with(builtIn, defined, returned));
    }

    /** Returns a grammar whose catalog also has these tables, and these results of changes in WITH. */
    public SqlGrammar with(Collection<TableDefinition> defined, List<TableDefinition.Relation> returned) {
        return defined.isEmpty() && returned.isEmpty() ? this : new SqlGrammar(this, defined, returned);
    }

    private CalciteCatalogReader reader(CalciteSchema root) {
        return new CalciteCatalogReader(root, List.of(Catalog.SCHEMA), types, CASE_INSENSITIVE);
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
     * @param declared the types that the client declared for the first parameters
     * @param deadline throws when the statement has had its time
     */
    public ParameterValidator validator(List<Column.Type> declared, ColumnResolver columns, Runnable deadline) {
        return new TimedValidator(catalog, types, declared, columns, deadline);
    }

    /**
     * Returns the columns of users' tables that a validator has added to GROUP BY clauses outside views, because these have the primary key. Each has the
     * position of its clause's first key.
     */
    public static List<SqlIdentifier> impliedKeys(SqlValidator validator) {
        return ((TimedValidator) validator).impliedKeys;
    }

    private static final class TimedValidator extends ParameterValidator {
        private final List<SqlIdentifier> impliedKeys = new ArrayList<>();
        private final ColumnSuggestions suggestions = new ColumnSuggestions();
        private final HiddenClauses hidden = new HiddenClauses();
        private final ColumnResolver columns;
        private final Runnable deadline;

        TimedValidator(CalciteCatalogReader catalog, RelDataTypeFactory types, List<Column.Type> declared,
                ColumnResolver columns, Runnable deadline) {
            super(OperatorTable.INSTANCE, catalog, types,
                    SqlValidator.Config.DEFAULT.withConformance(SqlConformanceEnum.LENIENT)
                            .withIdentifierExpansion(true).withDefaultNullCollation(NullCollation.HIGH),
                    CatalogFunctions::withBuiltins, declared);
            this.columns = columns;
            this.deadline = deadline;
        }

        @Override
        public SqlNode validate(SqlNode statement) {
            try {
                return super.validate(statement);
            } catch (SqlFailure | CalciteContextException e) {
                throw suggestions.explain(e);
            }
        }

        @Override
        protected void validateNamespace(SqlValidatorNamespace namespace, RelDataType targetRowType) {
            super.validateNamespace(namespace, targetRowType);
            suggestions.markValidated(namespace);
        }

        @Override
        public SqlCall makeNullaryCall(SqlIdentifier name) {
            if (BareNames.isLocalTimestamp(name) && Dialect.of(typeFactory) == Dialect.POSTGRESQL) {
                return LocalTimestampFunction.INSTANCE.createCall(name.getParserPosition());
            }
            SqlCall unknown = BareNames.unknown(name);
            return unknown == null && BareNames.mayBeFunction(name) ? super.makeNullaryCall(name) : unknown;
        }

        /** The first clause to be validated after FROM. */
        @Override
        protected void validateWhereClause(SqlSelect select) {
            BareNames.markInClauses(select, getWhereScope(select));
            MergeColumns.qualify(select, this);
            CommonColumns.qualify(select, this);
            WholeRows.convert(select, this);
            SystemColumnRewriter.resolve(select, this, columns);
            GroupedKeys.addDependents(select, this, impliedKeys::add);
            validateCount(select, "OFFSET", select.getOffset());
            validateCount(select, "LIMIT", select.getFetch() instanceof SqlCall choice
                    && choice.getOperator() == RowChoice.OF_SORTED
                            ? choice.operand(2)
                            : LockingClauses.rows(select.getFetch()));
            super.validateWhereClause(select);
        }

        @Override
        protected void validateValues(SqlCall values, RelDataType target, SqlValidatorScope scope) {
            WholeRows.convertValues(values, scope);
            SystemColumnRewriter.resolveValues(values, scope, columns);
            super.validateValues(values, target, scope);
        }

        private void validateCount(SqlSelect select, String clause, SqlNode count) {
            RelDataType bigint = typeFactory.createSqlType(SqlTypeName.BIGINT);
            if (count instanceof SqlDynamicParam) {
                setValidatedNodeType(count, bigint);
            } else if (count instanceof SqlCall computed) {
                SqlValidatorScope scope = getWhereScope(select);
                RowCounts.qualifyColumns(computed, clause, scope);
                SqlNode expression = computed.operand(0);
                inferUnknownTypes(bigint, scope, expression);
                expression.validateExpr(this, scope);
            }
        }

        @Override
        protected void validateJoin(SqlJoin join, SqlValidatorScope scope) {
            BareNames.markColumns(join.getCondition(), getJoinScope(join));
            CommonColumns.qualifyCondition(join, this);
            SystemColumnRewriter.resolve(join, this, columns);
            super.validateJoin(join, scope);
        }

        @Override
        protected void validateSelect(SqlSelect select, RelDataType targetRowType) {
            NestedLaterals.extendScopes(select, this);
            try {
                if (ViewAlias.of(select) == null) {
                    super.validateSelect(select, targetRowType);
                } else {
                    columns.inView(Objects.requireNonNull(getRawSelectScope(select)).getParent(),
                            () -> super.validateSelect(select, targetRowType));
                }
            } catch (SqlFailure | CalciteContextException e) {
                suggestions.markFailed(getWhereScope(select), e);
                throw e;
            }
            CommonColumns.rejoin(select.getFrom(), this);
        }

        /** The last clause to be validated before OFFSET and FETCH, which {@link #validateCount} has checked. */
        @Override
        protected void validateQualifyClause(SqlSelect select) {
            super.validateQualifyClause(select);
            for (SqlNode count : new SqlNode[]{select.getOffset(), select.getFetch()}) {
                if (count instanceof SqlDynamicParam) {
                    setValidatedNodeType(count, typeFactory.createSqlType(SqlTypeName.INTEGER));
                }
            }
            hidden.hideCounts(select);
        }

        @Override
        protected RelDataType validateSelectList(SqlNodeList items, SqlSelect select, RelDataType targetRowType) {
            hidden.restore(select);
            SqlNodeList expanded = withoutSystemFields(items, select);
            hidden.hideSelectList(select);
            return super.validateSelectList(expanded, select, targetRowType);
        }

        @Override
        public SqlValidatorScope getSelectScope(SqlSelect select) {
            hidden.restore(select);
            return super.getSelectScope(select);
        }

        @Override
        public SqlNodeList expandStar(SqlNodeList items, SqlSelect select, boolean includeSystemVars) {
            return super.expandStar(withoutSystemFields(items, select), select, includeSystemVars);
        }

        private SqlNodeList withoutSystemFields(SqlNodeList items, SqlSelect select) {
            SelectScope scope = Objects.requireNonNull(getRawSelectScope(select));
            List<SqlNode> expanded = scope.getExpandedSelectList();
            SqlNodeList result = SystemFields.expandStars(items, scope,
                    star -> super.expandStar(SqlNodeList.of(star), select, false));
            // Calcite takes each expansion for the whole select list.
            scope.setExpandedSelectList(expanded);
            return result;
        }

        @Override
        protected void validateHavingClause(SqlSelect select) {
            InputColumns.qualifyInHaving(select, this);
            SqlNode having = select.getHaving();
            if (having == null || !SqlUtil.containsCall(having, call -> call.getKind() == SqlKind.OVER)
                    || hasOwnWindow(having)) {
                super.validateHavingClause(select);
                return;
            }
            // Calcite would take a window function of a subquery for one of HAVING, and reject it.
            AggregatingScope scope = (AggregatingScope) getSelectScope(select);
            having = expand(having, scope);
            select.setHaving(having);
            inferUnknownTypes(typeFactory.createSqlType(SqlTypeName.BOOLEAN), scope, having);
            scope.checkAggregateExpr(having, true);
            having.validate(this, scope);
            if (!SqlTypeUtil.inBooleanFamily(deriveType(scope, having))) {
                throw SqlState.DATATYPE_MISMATCH
                        .failure("HAVING must be a condition of type BOOLEAN", having);
            }
        }

        private static boolean hasOwnWindow(SqlNode node) {
            return switch (node) {
                case SqlNodeList list -> list.stream().anyMatch(TimedValidator::hasOwnWindow);
                case SqlCall call when !call.isA(SqlKind.QUERY) -> call.getKind() == SqlKind.OVER
                        || call.getOperandList().stream().anyMatch(TimedValidator::hasOwnWindow);
                case null, default -> false;
            };
        }

        @Override
        protected void validateOrderList(SqlSelect select) {
            InputColumns.qualifyInOrderBy(select, this);
            HiddenClauses.withoutFrom(select, () -> super.validateOrderList(select));
        }

        @Override
        protected void validateGroupClause(SqlSelect select) {
            GroupingSets.expandDuplicates(select, this);
            super.validateGroupClause(select);
        }

        @Override
        public RelDataType deriveType(SqlValidatorScope scope, SqlNode expression) {
            deadline.run();
            if (expression instanceof SqlIdentifier name) {
                // The arguments of functions in FROM and the rows of VALUES belong to no clause.
                BareNames.markColumns(expression, scope);
                if (name.isSimple() && scope instanceof ListScope) {
                    columns.rejectPassedOver(name, scope);
                }
            }
            return super.deriveType(scope, expression);
        }
    }
}
