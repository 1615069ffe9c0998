package io.nokv.sql.plan.rel;

import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.parse.LockingClauses;
import io.nokv.sql.parse.LockingClauses.Clause;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorTable;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * The tables that the locking clauses of one statement apply to, by PostgreSQL's rules. A clause reaches the tables of subqueries and views in FROM.
 * It does not reach those of WITH items, functions, or subqueries in expressions.
 */
public final class LockedTables {
    /** One occurrence of a table. The {@code id} is unique in the statement, and marks the table's scan. */
    public record Table(String id, Mode mode, Policy policy, boolean blocksChildren) {}

    /** These return entries, so ignoring them would suggest a lock that does not exist. */
    private static final Set<TableFunction> LISTINGS = Set.of(TableFunction.READDIRPLUS, TableFunction.SUBTREE);

    private final SqlValidator validator;
    private final IdentityHashMap<SqlNode, Table> byName = new IdentityHashMap<>();
    private final IdentityHashMap<SqlNode, List<Table>> byFetch = new IdentityHashMap<>();
    /** The clauses of enclosing queries, for each subquery that has clauses of its own. */
    private final IdentityHashMap<SqlNode, List<Clause>> inherited = new IdentityHashMap<>();
    private int count;

    public LockedTables(SqlValidator validator) {
        this.validator = validator;
    }

    /** Resolves the clauses of a validated query, if it has any. */
    public void resolve(SqlSelect select) {
        List<Clause> outer = inherited.getOrDefault(select, List.of());
        List<Clause> clauses = LockingClauses.of(select.getFetch());
        if (clauses.isEmpty()) {
            return;
        }
        requirePlainRows(select, clauses.getFirst());
        List<SqlIdentifier> unmatched = new ArrayList<>(
                clauses.stream().flatMap(clause -> clause.tables().stream()).toList());
        List<Table> tables = new ArrayList<>();
        forEachItem(select.getFrom(), false, (item, nullable) -> {
            String alias = SqlValidatorUtil.alias(item);
            List<Clause> applied = Stream
                    .concat(outer.stream(), clauses.stream().filter(clause -> clause.tables().isEmpty()
                            || clause.tables().stream().anyMatch(name -> name.getSimple().equalsIgnoreCase(alias))))
                    .toList();
            boolean named = unmatched.removeIf(name -> name.getSimple().equalsIgnoreCase(alias));
            if (!applied.isEmpty() && !lock(item, nullable, applied, tables) && named) {
                throw notApplicable(applied.getFirst(), alias + ", which is not a table or a subquery");
            }
        });
        if (!unmatched.isEmpty()) {
            throw SqlState.UNDEFINED_TABLE.failure("relation \"" + unmatched.getFirst().getSimple() + "\" in "
                    + clauses.getFirst().words() + " clause not found in FROM clause");
        }
        byFetch.put(select.getFetch(), tables);
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** Returns the lock for an item of FROM, or null. */
    @Nullable
    public Table named(@Nullable SqlNode item) {
        return byName.get(item);
    }

    /** Returns the tables of the query that has this FETCH. */
    public List<Table> of(SqlNode fetch) {
        return Objects.requireNonNull(byFetch.get(fetch));
    }

    private interface ItemVisitor {
        void visit(SqlNode item, boolean nullable);
    }

    private static void forEachItem(@Nullable SqlNode from, boolean nullable, ItemVisitor visitor) {
        if (from instanceof SqlJoin join) {
            forEachItem(join.getLeft(), nullable || join.getJoinType().generatesNullsOnLeft(), visitor);
            forEachItem(join.getRight(), nullable || join.getJoinType().generatesNullsOnRight(), visitor);
        } else if (from != null) {
            visitor.visit(from, nullable);
        }
    }

    /** Adds the tables of an item. Returns false for an item that clauses do not apply to. */
    private boolean lock(SqlNode item, boolean nullable, List<Clause> clauses, List<Table> tables) {
        Clause first = clauses.getFirst();
        return switch (item) {
            case SqlIdentifier name -> lockTable(name, nullable, clauses, tables);
            // A query with clauses of its own locks its rows itself.
            case SqlSelect select -> {
                if (LockingClauses.of(select.getFetch()).isEmpty()) {
                    requirePlainRows(select, first);
                    forEachItem(select.getFrom(), nullable, (inner, outer) -> lock(inner, outer, clauses, tables));
                } else {
                    inherited.put(select, clauses);
                }
                yield true;
            }
            case SqlWith with -> lock(with.body, nullable, clauses, tables);
            case SqlJoin join -> {
                forEachItem(join, nullable, (inner, outer) -> lock(inner, outer, clauses, tables));
                yield false;
            }
            case SqlCall call when call.getKind() == SqlKind.AS || call.getKind() == SqlKind.LATERAL ->
                lock(call.operand(0), nullable, clauses, tables);
            default -> {
                if (item.isA(SqlKind.SET_QUERY)) {
                    throw notAllowed(first, "UNION/INTERSECT/EXCEPT");
                }
                if (item.getKind() == SqlKind.SNAPSHOT) {
                    throw notApplicable(first, "a table with AS OF");
                }
                if (item.getKind() == SqlKind.PIVOT || item.getKind() == SqlKind.UNPIVOT) {
                    throw notAllowed(first, item.getKind().name());
                }
                if (item.getKind() == SqlKind.COLLECTION_TABLE && ((SqlCall) item).operand(0) instanceof SqlCall call
                        && call.getOperator() instanceof FunctionOperator operator
                        && LISTINGS.contains(operator.function())) {
                    throw notApplicable(first, "a function; read the table files or entries instead");
                }
                yield false;
            }
        };
    }

    private boolean lockTable(SqlIdentifier name, boolean nullable, List<Clause> clauses, List<Table> tables) {
        SqlValidatorNamespace namespace = validator.getNamespace(name);
        SqlValidatorTable table = namespace == null ? null : namespace.resolve().getTable();
        if (table == null) {
            return false;
        }
        if (nullable) {
            throw notApplicable(clauses.getFirst(), "the nullable side of an outer join");
        }
        TableDefinition.Relation own = table.unwrap(TableDefinition.Relation.class);
        if (own != null && (own.table().isTemporary()
                || (own.form() != TableDefinition.Form.ROWS && own.form() != TableDefinition.Form.NUMBERED))) {
            // No other session sees its rows.
            return true;
        }
        Catalog.CatalogTable stored = table.unwrap(Catalog.CatalogTable.class);
        if (own == null && (stored == null || !stored.table().hasRowLocks())) {
            throw notApplicable(clauses.getFirst(), "the table " + name.names.getLast()
                    + "; only files, entries, dentries, inodes and xattrs have row locks");
        }
        // As in PostgreSQL, the strongest mode applies, and NOWAIT precedes SKIP LOCKED.
        Mode mode = clauses.stream().anyMatch(clause -> clause.mode() == Mode.EXCLUSIVE) ? Mode.EXCLUSIVE : Mode.SHARE;
        List<Policy> policies = clauses.stream().map(Clause::policy).toList();
        Table locked = new Table("LOCK_" + count++, mode, policies.contains(Policy.NOWAIT)
                ? Policy.NOWAIT
                : policies.contains(Policy.SKIP) ? Policy.SKIP : Policy.WAIT,
                clauses.stream().anyMatch(Clause::blocksChildren));
        byName.put(name, locked);
        tables.add(locked);
        return true;
    }

    private void requirePlainRows(SqlSelect select, Clause clause) {
        if (select.isDistinct()) {
            throw notAllowed(clause, "DISTINCT clause");
        }
        if (select.getGroup() != null) {
            throw notAllowed(clause, "GROUP BY clause");
        }
        if (select.getHaving() != null) {
            throw notAllowed(clause, "HAVING clause");
        }
        if (validator.isAggregate(select)) {
            throw notAllowed(clause, "aggregate functions");
        }
    }

    static SqlFailure notAllowed(String words, String construct) {
        return SqlState.NOT_SUPPORTED.failure(words + " is not allowed with " + construct);
    }

    private static SqlFailure notAllowed(Clause clause, String construct) {
        return notAllowed(clause.words(), construct);
    }

    private static SqlFailure notApplicable(Clause clause, String what) {
        return SqlState.NOT_SUPPORTED.failure(clause.words() + " cannot be applied to " + what);
    }
}
