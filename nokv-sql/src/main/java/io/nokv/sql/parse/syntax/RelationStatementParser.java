package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.TempTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for statements about temporary tables and views. */
final class RelationStatementParser {
    private static final int MAX_COLUMNS = 1_600;
    private static final Set<String> TEMPORARY = Keywords.words("TEMP TEMPORARY");
    private static final Set<String> MODIFIERS = Keywords.words("OR REPLACE GLOBAL LOCAL TEMP TEMPORARY");
    private static final Set<String> OTHER_CONSTRAINTS = Keywords
            .words("CHECK REFERENCES GENERATED FOREIGN COLLATE DEFERRABLE");

    private final TokenStream in;
    private final List<RelationStatement.IndexSpec> keys = new ArrayList<>();
    private boolean temporary;

    RelationStatementParser(TokenStream in) {
        this.in = in;
    }

    /** Returns whether TRUNCATE comes next, or CREATE or DROP of a table or a view. */
    boolean applies() {
        if (!in.is("CREATE") && !in.is("DROP")) {
            return in.is("TRUNCATE");
        }
        int at = 1;
        while (in.is("CREATE") && at <= MODIFIERS.size() && MODIFIERS.contains(in.peek(at).key())) {
            at++;
        }
        return in.is(at, "TABLE") || in.is(at, "VIEW");
    }

    RelationStatement statement() {
        if (in.accept("TRUNCATE")) {
            in.accept("TABLE");
            return new RelationStatement.Truncate(removed());
        }
        if (in.accept("DROP")) {
            boolean views = in.next().key().equals("VIEW");
            boolean ifExists = in.accept("IF", "EXISTS");
            return views
                    ? new RelationStatement.DropViews(removed(), ifExists)
                    : new RelationStatement.DropTables(removed(), ifExists);
        }
        SqlParserPos start = in.next().position();
        boolean orReplace = in.accept("OR", "REPLACE");
        if (!in.acceptUnlisted("GLOBAL")) {
            in.acceptUnlisted("LOCAL");
        }
        temporary = TEMPORARY.contains(in.key());
        in.skip(temporary ? 1 : 0);
        if (in.accept("VIEW")) {
            return view(orReplace);
        }
        if (orReplace) {
            throw in.error();
        }
        in.expect("TABLE");
        return table(start);
    }

    private List<RelationStatement.Name> removed() {
        List<RelationStatement.Name> names = in.list(() -> name(in));
        if (!in.accept("RESTRICT")) {
            in.accept("CASCADE");
        }
        return names;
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
        temporary |= TempTable.SCHEMA.equals(name.schema());
        if (temporary ? !name.mayBeTemporary() : !name.mayBeStored()) {
            throw SqlState.INVALID_TABLE_DEFINITION.failure("cannot create a " + (temporary ? "temporary " : "")
                    + "relation in schema " + name.schema() + "; omit the schema name" + TokenStream.locate(start));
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
        String name = newName();
        if (!temporary) {
            throw SqlState.NOT_SUPPORTED
                    .failure("CREATE TABLE is not supported; use CREATE TEMP TABLE" + TokenStream.locate(start));
        }
        if (!in.is("(") || in.is(2, ",") || in.is(2, ")")) {
            List<String> columns = in.is("(") ? columns() : List.of();
            TempTable.OnCommit onCommit = onCommit();
            in.expect("AS");
            Token first = in.peek();
            new QueryParser(in).query();
            String query = in.paddedTextFrom(first);
            boolean withData = in.accept("WITH", "DATA") || !in.accept("WITH", "NO", "DATA");
            return new RelationStatement.CreateTableAs(name, ifNotExists, columns, onCommit, query, withData);
        }
        in.expect("(");
        List<RelationStatement.ColumnSpec> columns = new ArrayList<>();
        do {
            element(columns);
            in.limit(columns.size(), MAX_COLUMNS, "columns");
        } while (in.accept(","));
        if (columns.isEmpty()) {
            throw in.unsupported("a table without columns", start);
        }
        in.expect(")");
        return new RelationStatement.CreateTable(name, ifNotExists, columns, keys, onCommit());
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
        String name = lower(in.identifier().getSimple());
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
        String text = type.name().equals("bpchar") && type.dimensions() == 0 && !type.modifiers().isEmpty()
                ? "varchar(" + type.modifiers().getFirst() + ")"
                : in.textFrom(first);
        boolean notNull = false;
        String initial = null;
        while (true) {
            if (key(name)) {
                continue;
            }
            if (in.accept("NOT", "NULL")) {
                notNull = true;
            } else if (in.accept("DEFAULT")) {
                Token expression = in.peek();
                new QueryParser(in).expressions().expression();
                initial = in.textFrom(expression);
            } else if (!in.accept("NULL")) {
                return new RelationStatement.ColumnSpec(name, text, notNull, initial);
            }
        }
    }

    private List<String> columns() {
        return in.nameList().stream().map(name -> lower(((SqlIdentifier) name).getSimple())).toList();
    }

    private TempTable.OnCommit onCommit() {
        if (!in.accept("ON", "COMMIT") || in.accept("PRESERVE", "ROWS")) {
            return TempTable.OnCommit.PRESERVE_ROWS;
        }
        if (in.accept("DELETE", "ROWS")) {
            return TempTable.OnCommit.DELETE_ROWS;
        }
        in.expect("DROP");
        return TempTable.OnCommit.DROP;
    }
}
