package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The parser for statements about tables, sequences and views. */
final class RelationStatementParser {
    private static final Set<String> TEMPORARY = Keywords.words("TEMP TEMPORARY");
    private static final Set<String> MODIFIERS = Keywords.words("OR REPLACE GLOBAL LOCAL TEMP TEMPORARY UNLOGGED");
    private static final Set<String> STORAGE_CLAUSES = Keywords.words("INHERITS PARTITION TABLESPACE USING WITH");
    private static final Set<String> LIKE_OPTIONS = Keywords
            .words("ALL DEFAULTS INDEXES CONSTRAINTS IDENTITY COMMENTS COMPRESSION STATISTICS STORAGE");

    private static final Set<String> VACUUM_OPTIONS = Keywords
            .words("FULL FREEZE ANALYZE ANALYSE DISABLE_PAGE_SKIPPING INDEX_CLEANUP PROCESS_TOAST TRUNCATE PARALLEL");
    private static final int MIN_FILLFACTOR = 10;
    private static final int MAX_FILLFACTOR = 100;

    private final TokenStream in;
    private final TableParser tables;
    private boolean temporary;

    RelationStatementParser(TokenStream in) {
        this.in = in;
        this.tables = new TableParser(in);
    }

    /** Returns whether ALTER TABLE, TRUNCATE, ANALYZE or a comment on a table comes next, or CREATE or DROP of a table, a sequence or a view. */
    boolean applies() {
        if (!in.is("CREATE") && !in.is("DROP")) {
            return in.isAhead("ALTER", "TABLE") || in.is("TRUNCATE") || in.is("ANALYZE") || in.is("ANALYSE")
                    || in.is("VACUUM")
                    || in.isAhead("COMMENT", "ON", "TABLE") || in.isAhead("COMMENT", "ON", "COLUMN");
        }
        int at = 1;
        while (in.is("CREATE") && at <= MODIFIERS.size() && MODIFIERS.contains(in.peek(at).key())) {
            at++;
        }
        return in.is(at, "TABLE") || in.is(at, "VIEW") || in.is(at, "SEQUENCE");
    }

    RelationStatement statement() {
        if (in.accept("TRUNCATE")) {
            in.accept("TABLE");
            List<RelationStatement.Name> names = in.list(this::tableName);
            boolean restarts = !in.accept("CONTINUE", "IDENTITY") && in.accept("RESTART", "IDENTITY");
            return new RelationStatement.Truncate(names, restarts, behavior(in));
        }
        if (in.accept("ALTER", "TABLE")) {
            boolean ifExists = in.accept("IF", "EXISTS");
            return new RelationStatement.AlterTable(tableName(), ifExists, in.list(tables::alteration));
        }
        if (in.acceptUnlisted("COMMENT", "ON")) {
            return comment();
        }
        if (in.accept("ANALYZE") || in.accept("ANALYSE")) {
            return maintenance("ANALYZE");
        }
        if (in.accept("VACUUM")) {
            return maintenance("VACUUM");
        }
        if (in.accept("DROP")) {
            String kind = in.next().key();
            boolean ifExists = in.accept("IF", "EXISTS");
            return switch (kind) {
                case "VIEW" -> new RelationStatement.DropViews(in.list(() -> name(in)), ifExists, behavior(in));
                case "SEQUENCE" -> new RelationStatement.DropSequences(in.list(() -> name(in)), ifExists, behavior(in));
                default -> new RelationStatement.DropTables(in.list(() -> name(in)), ifExists, behavior(in));
            };
        }
        SqlParserPos start = in.next().position();
        boolean orReplace = in.accept("OR", "REPLACE");
        persistence();
        if (in.accept("VIEW")) {
            return view(orReplace);
        }
        if (orReplace) {
            throw in.error();
        }
        if (in.accept("SEQUENCE")) {
            boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
            String name = newName();
            SequenceOptions options = new SequenceParser(in).ofSequence();
            if (temporary && options.ownedBy() != null) {
                throw in.unsupported("OWNED BY for a temporary sequence", start);
            }
            return new RelationStatement.CreateSequence(lower(name), temporary, options, ifNotExists);
        }
        in.expect("TABLE");
        return table(start);
    }

    private void persistence() {
        if (!in.acceptUnlisted("GLOBAL")) {
            in.acceptUnlisted("LOCAL");
        }
        in.reject("UNLOGGED");
        temporary = TEMPORARY.contains(in.key());
        in.skip(temporary ? 1 : 0);
    }

    /** Reads the INTO clause of a SELECT, and returns the name of the new table. */
    RelationStatement.NewTable into() {
        in.next();
        persistence();
        in.accept("TABLE");
        return new RelationStatement.NewTable(newName(), temporary, false);
    }

    /** Reads the name of a table. No table has children, so ONLY changes nothing. */
    private RelationStatement.Name tableName() {
        if (in.isName(1) && !Set.of("ADD", "DROP", "ALTER", "RENAME").contains(in.peek(1).key())) {
            in.acceptUnlisted("ONLY");
        }
        return name(in);
    }

    private RelationStatement comment() {
        boolean ofColumn = in.next().key().equals("COLUMN");
        SqlIdentifier written = ofColumn ? in.columnName() : in.tableName();
        if (ofColumn && written.isSimple()) {
            throw in.invalid("the column must be qualified with its table", written.getParserPosition());
        }
        in.expect("IS");
        return new RelationStatement.AlterTable(RelationStatement.Name.of(ofColumn ? written.skipLast(1) : written),
                false, List.of(new Alteration.SetComment(ofColumn ? written.names.getLast() : null,
                        in.accept("NULL") ? "" : in.string())));
    }

    private RelationStatement.Like like() {
        RelationStatement.Name table = name(in);
        Set<String> included = new HashSet<>();
        while (in.is("INCLUDING") || in.is("EXCLUDING")) {
            boolean including = in.next().key().equals("INCLUDING");
            if (!LIKE_OPTIONS.contains(in.key())) {
                throw in.error("ALL, DEFAULTS or INDEXES");
            }
            String option = in.next().key();
            Set<String> options = option.equals("ALL") ? LIKE_OPTIONS : Set.of(option);
            if (including) {
                included.addAll(options);
            } else {
                included.removeAll(options);
            }
        }
        return new RelationStatement.Like(table, included.contains("DEFAULTS"), included.contains("INDEXES"),
                included.contains("CONSTRAINTS"), included.contains("IDENTITY"), included.contains("COMMENTS"));
    }

    private RelationStatement maintenance(String command) {
        boolean isVacuum = command.equals("VACUUM");
        if (in.accept("(")) {
            in.list(() -> maintenanceOption(isVacuum));
            in.expect(")");
        } else {
            (isVacuum ? List.of("FULL", "FREEZE", "VERBOSE", "ANALYZE", "ANALYSE") : List.of("VERBOSE"))
                    .forEach(in::accept);
        }
        return new RelationStatement.Analyze(command, in.isEnd() ? List.of() : in.list(() -> {
            Token first = in.peek();
            in.tableName();
            String table = in.textFrom(first);
            if (!in.accept("(")) {
                return "SELECT 1 FROM " + table;
            }
            first = in.peek();
            in.list(in::identifier);
            String columns = in.textFrom(first);
            in.expect(")");
            return "SELECT " + columns + " FROM " + table;
        }));
    }

    private Token maintenanceOption(boolean isVacuum) {
        Token option = in.peek();
        if (isVacuum && VACUUM_OPTIONS.contains(in.key())) {
            in.next();
        } else if (!in.accept("VERBOSE") && !in.accept("SKIP_LOCKED")) {
            in.expect("BUFFER_USAGE_LIMIT");
        }
        in.skip(in.is(",") || in.is(")") ? 0 : 1);
        return option;
    }

    /** Reads an optional RESTRICT or CASCADE, and returns whether it is CASCADE. */
    static boolean behavior(TokenStream in) {
        return !in.accept("RESTRICT") && in.accept("CASCADE");
    }

    static RelationStatement.Name name(TokenStream in) {
        return RelationStatement.Name.of(in.tableName());
    }

    static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Reads the name of a new relation, and returns its spelling. The schema pg_temp makes it temporary. */
    private String newName() {
        return newName(false);
    }

    private String newName(boolean ofView) {
        SqlParserPos start = in.position();
        SqlIdentifier written = in.tableName();
        RelationStatement.Name name = RelationStatement.Name.of(written);
        temporary |= TableDefinition.TEMP_SCHEMA.equals(name.schema());
        if (temporary ? !name.mayBeTemporary() : !name.mayBeStored()) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure("cannot create a " + (temporary ? "temporary " : "")
                    + "relation in schema " + name.schema() + "; omit the schema name", start);
        }
        if ("nokv".equals(name.schema()) && Catalog.isShareable(name.name()) && !Catalog.yields(name.name())
                && (!ofView || Catalog.isReserved(Catalog.SCHEMA, name.name()))) {
            throw SqlState.DUPLICATE_TABLE.failure("relation \"" + name.name() + "\" already exists")
                    .withHint("it is built in; choose another name");
        }
        return written.names.getLast();
    }

    private RelationStatement view(boolean orReplace) {
        String name = newName(true);
        List<String> columns = in.is("(")
                ? tables.names()
                : List.of();
        if (in.accept("WITH")) {
            in.expect("(", "SECURITY_INVOKER");
            if (in.accept("=") && !in.accept("TRUE") && !in.accept("ON")
                    && !(in.is(Token.Kind.STRING) && Set.of("true", "on").contains(in.string()))) {
                throw in.unsupported("a view with the rights of its owner");
            }
            in.expect(")");
        }
        in.expect("AS");
        Token first = in.peek();
        Dialect dialect = Dialect.ofDumpComment(in.gap());
        new QueryParser(in).query();
        if (!in.parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("the query of a view cannot have parameters such as $1 or ?;"
                    + " use literal values instead");
        }
        String query = in.textFrom(first);
        if (in.is("WITH")) {
            throw in.unsupported("WITH CHECK OPTION");
        }
        return new RelationStatement.CreateView(name, temporary, orReplace, columns, query, dialect);
    }

    private RelationStatement table(SqlParserPos start) {
        boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
        RelationStatement.NewTable name = new RelationStatement.NewTable(newName(), temporary, ifNotExists);
        in.reject("PARTITION", "OF");
        if (!in.is("(") || in.is(2, ",") || in.is(2, ")")) {
            List<String> columns = in.is("(") ? tables.names() : List.of();
            TableDefinition.OnCommit onCommit = onCommit();
            in.expect("AS");
            Token first = in.peek();
            SqlNode tree = new QueryParser(in).statement(null).tree();
            if ((tree instanceof SqlWith with ? with.body : tree).isA(SqlKind.DML)) {
                throw in.invalid("CREATE TABLE AS needs a query; put the change into a WITH clause", first.position());
            }
            String query = in.paddedTextFrom(first);
            boolean withData = in.accept("WITH", "DATA") || !in.accept("WITH", "NO", "DATA");
            return new RelationStatement.CreateTableAs(name, columns, onCommit, query, withData);
        }
        in.expect("(");
        List<RelationStatement.ColumnSpec> columns = new ArrayList<>();
        List<RelationStatement.Constraint> constraints = new ArrayList<>();
        RelationStatement.Like like = in.acceptUnlisted("LIKE") ? like() : null;
        for (boolean first = like == null; first || in.accept(","); first = false) {
            tables.element(columns, constraints);
            in.limit(columns.size(), TableDefinition.MAX_COLUMNS, "columns");
        }
        if (columns.isEmpty() && like == null) {
            throw in.unsupported("a table without columns", start);
        }
        in.expect(")");
        return new RelationStatement.CreateTable(name, columns, constraints, onCommit(), like);
    }

    /** Reads {@code WITH (fillfactor = n)}. It has no effect, because rows are not updated in place. */
    private void fillfactor() {
        if (in.acceptUnlisted("WITH", "(", "FILLFACTOR")) {
            in.expect("=");
            String percent = in.next().value();
            int value = percent.matches("[0-9]{1,3}") ? Integer.parseInt(percent) : 0;
            if (value < MIN_FILLFACTOR || value > MAX_FILLFACTOR) {
                throw SqlState.INVALID_PARAMETER
                        .failure("invalid fillfactor " + percent + "; use an integer from 10 to 100");
            }
            if (in.is(",")) {
                throw in.unsupported("a storage parameter other than fillfactor");
            }
            in.expect(")");
        }
    }

    private TableDefinition.OnCommit onCommit() {
        fillfactor();
        if (STORAGE_CLAUSES.contains(in.key())) {
            throw in.unsupported(in.key() + " in CREATE TABLE");
        }
        if (!temporary && in.is("ON")) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure("ON COMMIT can only be used on temporary tables",
                    in.position());
        }
        if (!in.accept("ON", "COMMIT") || in.accept("PRESERVE", "ROWS")) {
            return TableDefinition.OnCommit.PRESERVE_ROWS;
        }
        if (in.accept("DELETE", "ROWS")) {
            return TableDefinition.OnCommit.DELETE_ROWS;
        }
        in.expect("DROP");
        return TableDefinition.OnCommit.DROP;
    }
}
