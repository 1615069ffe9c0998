package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for statements about temporary tables, sequences and views. */
final class RelationStatementParser {
    private static final int MAX_COLUMNS = 1_600;
    private static final Set<String> TEMPORARY = Keywords.words("TEMP TEMPORARY");
    private static final Set<String> MODIFIERS = Keywords.words("OR REPLACE GLOBAL LOCAL TEMP TEMPORARY");
    private static final Set<String> OTHER_CONSTRAINTS = Keywords
            .words("CHECK REFERENCES FOREIGN COLLATE DEFERRABLE");
    private static final Set<String> LIKE_OPTIONS = Keywords
            .words("ALL DEFAULTS INDEXES CONSTRAINTS COMMENTS COMPRESSION STATISTICS STORAGE");
    private static final Map<String, String> SERIALS = Map.of("SMALLSERIAL", "smallint", "SERIAL2", "smallint",
            "SERIAL",
            "integer", "SERIAL4", "integer", "BIGSERIAL", "bigint", "SERIAL8", "bigint");

    private final TokenStream in;
    private final List<RelationStatement.IndexSpec> keys = new ArrayList<>();
    private boolean temporary;

    RelationStatementParser(TokenStream in) {
        this.in = in;
    }

    /** Returns whether ALTER TABLE, TRUNCATE or ANALYZE comes next, or CREATE or DROP of a table, a sequence or a view. */
    boolean applies() {
        if (!in.is("CREATE") && !in.is("DROP")) {
            return in.isAhead("ALTER", "TABLE") || in.is("TRUNCATE") || in.is("ANALYZE") || in.is("ANALYSE");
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
            List<RelationStatement.Name> names = in.list(() -> name(in));
            boolean restarts = !in.accept("CONTINUE", "IDENTITY") && in.accept("RESTART", "IDENTITY");
            behavior();
            return new RelationStatement.Truncate(names, restarts);
        }
        if (in.accept("ALTER", "TABLE")) {
            boolean ifExists = in.accept("IF", "EXISTS");
            in.acceptUnlisted("ONLY");
            RelationStatement.Name name = name(in);
            List<Alteration> alterations = new ArrayList<>(
                    in.<List<Alteration>>list(this::alteration).stream().flatMap(List::stream).toList());
            keys.forEach(key -> alterations.add(new Alteration.AddKey(key)));
            return new RelationStatement.AlterTable(name, ifExists, alterations);
        }
        if (in.accept("ANALYZE") || in.accept("ANALYSE")) {
            return analyze();
        }
        if (in.accept("DROP")) {
            String kind = in.next().key();
            boolean ifExists = in.accept("IF", "EXISTS");
            return switch (kind) {
                case "VIEW" -> new RelationStatement.DropViews(removed(), ifExists);
                case "SEQUENCE" -> new RelationStatement.DropSequences(removed(), ifExists);
                default -> new RelationStatement.DropTables(removed(), ifExists);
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
            return new RelationStatement.CreateSequence(
                    SequenceParser.options(in, temporaryName("CREATE SEQUENCE", "CREATE TEMP SEQUENCE", start),
                            "bigint"),
                    ifNotExists);
        }
        in.expect("TABLE");
        return table(start);
    }

    private void persistence() {
        if (!in.acceptUnlisted("GLOBAL")) {
            in.acceptUnlisted("LOCAL");
        }
        temporary = TEMPORARY.contains(in.key());
        in.skip(temporary ? 1 : 0);
    }

    /** Reads the INTO clause of a SELECT, and returns the name of the new table. */
    String into() {
        SqlParserPos start = in.next().position();
        persistence();
        in.accept("TABLE");
        return temporaryName("SELECT INTO", "SELECT ... INTO TEMP", start);
    }

    private String temporaryName(String statement, String remedy, SqlParserPos start) {
        String name = newName();
        if (!temporary) {
            throw SqlState.NOT_SUPPORTED
                    .failure(statement + " is not supported", start).withHint("use " + remedy);
        }
        return name;
    }

    /** Reads one action of ALTER TABLE. A new key is added to {@link #keys} instead. */
    private List<Alteration> alteration() {
        SqlParserPos start = in.position();
        if (in.accept("ADD")) {
            in.reject("CHECK", "(");
            in.reject("FOREIGN", "KEY");
            if (!in.accept("COLUMN") && key(null)) {
                return List.of();
            }
            boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
            return List.of(new Alteration.AddColumn(column(), ifNotExists));
        }
        if (in.accept("RENAME", "TO")) {
            return List.of(new Alteration.RenameTable(columnName()));
        }
        String verb = in.key();
        if (!Set.of("DROP", "RENAME", "ALTER").contains(verb) || in.is(1, "CONSTRAINT")) {
            throw in.isName(0) || in.is(1, "CONSTRAINT")
                    ? in.unsupported("this form of ALTER TABLE", start)
                    : in.error("ADD, DROP, RENAME or ALTER");
        }
        in.next();
        in.accept("COLUMN");
        boolean ifExists = verb.equals("DROP") && in.accept("IF", "EXISTS");
        String column = columnName();
        if (verb.equals("DROP")) {
            behavior();
            return List.of(new Alteration.DropColumn(column, ifExists));
        }
        if (verb.equals("RENAME")) {
            in.expect("TO");
            return List.of(new Alteration.RenameColumn(column, columnName()));
        }
        return List.of(columnAlteration(column));
    }

    private Alteration columnAlteration(String column) {
        if (in.accept("TYPE") || in.accept("SET", "DATA", "TYPE")) {
            return new Alteration.SetType(column, type(column), in.accept("USING") ? expression() : null);
        }
        boolean sets = !in.accept("DROP");
        if (sets) {
            in.expect("SET");
        }
        if (in.accept("DEFAULT")) {
            return new Alteration.SetDefault(column, sets ? expression() : null);
        }
        in.expect("NOT", "NULL");
        return new Alteration.SetNotNull(column, sets);
    }

    private String columnName() {
        return lower(in.identifier().getSimple());
    }

    /** Reads an expression, and returns its text. */
    private String expression() {
        Token first = in.peek();
        new QueryParser(in).expressions().expression();
        return in.textFrom(first);
    }

    private RelationStatement.Like like() {
        RelationStatement.Name table = name(in);
        boolean defaults = false;
        boolean indexes = false;
        while (in.is("INCLUDING") || in.is("EXCLUDING")) {
            boolean including = in.next().key().equals("INCLUDING");
            if (!LIKE_OPTIONS.contains(in.key())) {
                throw in.error("ALL, DEFAULTS or INDEXES");
            }
            String option = in.next().key();
            defaults = (option.equals("ALL") || option.equals("DEFAULTS")) ? including : defaults;
            indexes = (option.equals("ALL") || option.equals("INDEXES")) ? including : indexes;
        }
        return new RelationStatement.Like(table, defaults, indexes);
    }

    private RelationStatement analyze() {
        if (in.accept("(")) {
            in.list(this::analyzeOption);
            in.expect(")");
        } else {
            in.accept("VERBOSE");
        }
        return new RelationStatement.Analyze(in.isEnd() ? List.of() : in.list(() -> {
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

    private Token analyzeOption() {
        Token option = in.peek();
        if (!in.accept("VERBOSE") && !in.accept("SKIP_LOCKED")) {
            in.expect("BUFFER_USAGE_LIMIT");
        }
        in.skip(in.is(",") || in.is(")") ? 0 : 1);
        return option;
    }

    private List<RelationStatement.Name> removed() {
        List<RelationStatement.Name> names = in.list(() -> name(in));
        behavior();
        return names;
    }

    private void behavior() {
        if (!in.accept("RESTRICT")) {
            in.accept("CASCADE");
        }
    }

    static RelationStatement.Name name(TokenStream in) {
        SqlIdentifier name = in.tableName();
        return new RelationStatement.Name(
                name.isSimple() ? null : lower(String.join(".", name.names.subList(0, name.names.size() - 1))),
                lower(name.names.getLast()));
    }

    static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /** Reads the name of a new relation. The schema pg_temp makes it temporary. */
    private String newName() {
        SqlParserPos start = in.position();
        RelationStatement.Name name = name(in);
        temporary |= TableDefinition.TEMP_SCHEMA.equals(name.schema());
        if (temporary ? !name.mayBeTemporary() : !name.mayBeStored()) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure("cannot create a " + (temporary ? "temporary " : "")
                    + "relation in schema " + name.schema() + "; omit the schema name", start);
        }
        return name.name();
    }

    private RelationStatement view(boolean orReplace) {
        String name = newName();
        List<String> columns = in.is("(") ? columns() : List.of();
        if (in.accept("WITH")) {
            in.expect("(", "SECURITY_INVOKER");
            if (in.accept("=") && !in.accept("TRUE") && !in.accept("ON")) {
                throw in.unsupported("a view with the rights of its owner");
            }
            in.expect(")");
        }
        in.expect("AS");
        Token first = in.peek();
        new QueryParser(in).query();
        if (!in.parameters().isEmpty()) {
            throw SqlState.UNDEFINED_PARAMETER.failure("the query of a view cannot have parameters such as $1 or ?;"
                    + " use literal values instead");
        }
        String query = in.textFrom(first);
        if (in.is("WITH")) {
            throw in.unsupported("WITH CHECK OPTION");
        }
        return new RelationStatement.CreateView(name, temporary, orReplace, columns, query);
    }

    private RelationStatement table(SqlParserPos start) {
        boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
        String name = temporaryName("CREATE TABLE", "CREATE TEMP TABLE", start);
        if (!in.is("(") || in.is(2, ",") || in.is(2, ")")) {
            List<String> columns = in.is("(") ? columns() : List.of();
            TableDefinition.OnCommit onCommit = onCommit();
            in.expect("AS");
            Token first = in.peek();
            SqlNode tree = new QueryParser(in).statement(null).tree();
            if ((tree instanceof SqlWith with ? with.body : tree).isA(SqlKind.DML)) {
                throw in.invalid("CREATE TABLE AS needs a query; put the change into a WITH clause", first.position());
            }
            String query = in.paddedTextFrom(first);
            boolean withData = in.accept("WITH", "DATA") || !in.accept("WITH", "NO", "DATA");
            return new RelationStatement.CreateTableAs(name, ifNotExists, columns, onCommit, query, withData);
        }
        in.expect("(");
        List<RelationStatement.ColumnSpec> columns = new ArrayList<>();
        RelationStatement.Like like = in.acceptUnlisted("LIKE") ? like() : null;
        for (boolean first = like == null; first || in.accept(","); first = false) {
            element(columns);
            in.limit(columns.size(), MAX_COLUMNS, "columns");
        }
        if (columns.isEmpty() && like == null) {
            throw in.unsupported("a table without columns", start);
        }
        in.expect(")");
        return new RelationStatement.CreateTable(name, ifNotExists, columns, keys, onCommit(), like);
    }

    private void element(List<RelationStatement.ColumnSpec> columns) {
        if (in.is("LIKE") || in.isAhead("CHECK", "(") || in.isAhead("FOREIGN", "KEY")) {
            throw in.unsupported(in.key() + " in CREATE TABLE");
        }
        if (!key(null)) {
            columns.add(column());
        }
    }

    /** Reads a PRIMARY KEY or UNIQUE constraint of a column, or of the table if that is null. Returns false if none comes next. */
    private boolean key(@Nullable String column) {
        String name = in.acceptUnlisted("CONSTRAINT") ? lower(in.name()) : null;
        if ((name != null || column != null) && OTHER_CONSTRAINTS.contains(in.key())) {
            throw in.unsupported(in.key() + " in CREATE TABLE");
        }
        boolean primary = in.accept("PRIMARY", "KEY");
        if (!primary && !in.accept("UNIQUE")) {
            if (name != null && column == null) {
                throw in.error();
            }
            return false;
        }
        keys.add(new RelationStatement.IndexSpec(name, column == null ? columns() : List.of(column), true, primary));
        return true;
    }

    private RelationStatement.ColumnSpec column() {
        String name = columnName();
        String serial = SERIALS.get(in.key());
        in.skip(serial == null ? 0 : 1);
        String type = serial == null ? type(name) : serial;
        SequenceDefinition sequence = serial == null ? null : SequenceParser.defaults(name, type);
        boolean always = false;
        boolean notNull = false;
        String initial = null;
        while (true) {
            SqlParserPos position = in.position();
            if ((in.is("DEFAULT") || in.is("GENERATED")) && (initial != null || sequence != null)) {
                throw in.invalid("multiple default values specified for column \"" + name + "\"", position);
            }
            if (key(name)) {
                continue;
            }
            if (in.accept("NOT", "NULL")) {
                notNull = true;
            } else if (in.accept("DEFAULT")) {
                initial = expression();
            } else if (in.accept("GENERATED")) {
                always = !in.accept("BY", "DEFAULT");
                sequence = identity(name, type, always, position);
            } else if (!in.accept("NULL")) {
                return new RelationStatement.ColumnSpec(name, type, notNull || sequence != null, initial, sequence,
                        always);
            }
        }
    }

    private SequenceDefinition identity(String column, String type, boolean always, SqlParserPos start) {
        if (always) {
            in.expect("ALWAYS");
        }
        in.expect("AS");
        if (in.is("(")) {
            throw in.unsupported("a generated column", start);
        }
        in.expect("IDENTITY");
        if (!in.accept("(")) {
            return SequenceParser.defaults(column, type);
        }
        SequenceDefinition sequence = SequenceParser.options(in, column, type);
        in.expect(")");
        return sequence;
    }

    /** Reads the type of a column, and returns its text. */
    private String type(String name) {
        Token first = in.peek();
        TypeName type = new TypeParser(in).type();
        // Only a cast accepts these types.
        if (type.name().equals("any")) {
            throw in.unsupported("a column of type ANY", type.position());
        }
        if (type.modifiers().equals(List.of(0)) && !type.name().startsWith("time") && !type.name().equals("interval")) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the length or precision of column " + name + " must be at least 1");
        }
        return type.name().equals("bpchar") && type.dimensions() == 0 && !type.modifiers().isEmpty()
                ? "varchar(" + type.modifiers().getFirst() + ")"
                : in.textFrom(first);
    }

    private List<String> columns() {
        return in.nameList().stream().map(name -> lower(((SqlIdentifier) name).getSimple())).toList();
    }

    private TableDefinition.OnCommit onCommit() {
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
