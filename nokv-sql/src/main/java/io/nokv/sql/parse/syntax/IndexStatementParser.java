package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationStatement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.jspecify.annotations.Nullable;

/** The parser for CREATE, ALTER and DROP INDEX. */
final class IndexStatementParser {
    private final TokenStream in;

    IndexStatementParser(TokenStream in) {
        this.in = in;
    }

    ParsedStatement statement() {
        if (in.acceptUnlisted("ALTER", "INDEX")) {
            return rename();
        }
        boolean creates = in.accept("CREATE");
        if (!creates) {
            in.expect("DROP");
        }
        boolean unique = creates && in.accept("UNIQUE");
        in.expect("INDEX");
        in.accept("CONCURRENTLY");
        return creates ? create(unique) : drop();
    }

    private IndexStatement rename() {
        boolean ifExists = in.accept("IF", "EXISTS");
        String name = unqualifiedName();
        if (!in.accept("RENAME", "TO")) {
            throw in.unsupported("this form of ALTER INDEX");
        }
        return new IndexStatement.Rename(name, ifExists, in.name());
    }

    private IndexStatement drop() {
        boolean ifExists = in.accept("IF", "EXISTS");
        List<RelationStatement.Name> names = in.list(() -> RelationStatement.Name.of(in.objectName()));
        return new IndexStatement.Drop(names, ifExists, RelationStatementParser.behavior(in));
    }

    private String unqualifiedName() {
        String name = in.name();
        return in.acceptUnlisted(".") ? in.name() : name;
    }

    private ParsedStatement create(boolean unique) {
        boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
        String name = in.is("ON") ? null : in.name();
        in.expect("ON");
        in.acceptUnlisted("ONLY");
        RelationStatement.Name table = RelationStatementParser.name(in);
        boolean ofXattrs = table.name().equals("xattrs") && !TableDefinition.TEMP_SCHEMA.equals(table.schema());
        if ((ofXattrs && unique) || (in.accept("USING") && !in.name().equals("btree"))) {
            throw unsupported();
        }
        in.expect("(");
        if (!ofXattrs) {
            return onColumns(table, name, ifNotExists, unique);
        }
        String column = in.is("(") ? "" : in.name();
        if ((!column.equals("value") && !column.equals("text")) || !in.accept(")")) {
            throw unsupported();
        }
        if (in.isEnd() || Set.of("INCLUDE", "NULLS", "WITH", "TABLESPACE").contains(in.key())) {
            throw unsupported();
        }
        in.expect("WHERE");
        Map<String, String> equalities = new HashMap<>();
        collect(new QueryParser(in).expressions().expression(), equalities);
        if (!equalities.containsKey("name")) {
            throw unsupported();
        }
        return new IndexStatement.Create(name, ifNotExists, equalities.get("mount"), equalities.get("name"), column);
    }

    private ParsedStatement onColumns(RelationStatement.Name table, @Nullable String name, boolean ifNotExists,
            boolean unique) {
        List<IndexDefinition.Key> keys = in.list(this::keyColumn);
        boolean ofEntries = Set.of("files", "entries", "dentries").contains(table.name())
                && !TableDefinition.TEMP_SCHEMA.equals(table.schema());
        Map<String, String> equalities = new HashMap<>();
        if (!in.accept(")")) {
            throw unsupported();
        }
        if (ofEntries && in.accept("WHERE")) {
            collect(new QueryParser(in).expressions().expression(), equalities);
        }
        String predicate = null;
        if (!ofEntries && in.accept("WHERE")) {
            Token first = in.peek();
            new QueryParser(in).expressions().expression();
            predicate = in.textFrom(first);
        }
        if (!in.isEnd() || equalities.containsKey("name")) {
            throw unsupported();
        }
        RelationStatement.CreateIndex written = new RelationStatement.CreateIndex(table, ifNotExists,
                new RelationStatement.IndexSpec(name, keys.stream().map(IndexDefinition.Key::column).toList(),
                        keys.stream().filter(IndexDefinition.Key::descending).map(IndexDefinition.Key::column).toList(),
                        unique, false, false, predicate));
        return ofEntries
                ? new IndexStatement.CreateOnColumns(written,
                        keys.stream().map(IndexDefinition.Key::descending).toList(), equalities.get("mount"))
                : written;
    }

    private IndexDefinition.Key keyColumn() {
        if (in.is("(")) {
            throw unsupported();
        }
        String column = RelationStatementParser.lower(in.name());
        // Text is always ordered by bytes, and NULLs can be read at either end.
        if (in.is("TEXT_PATTERN_OPS") || in.is("VARCHAR_PATTERN_OPS")) {
            in.name();
        }
        boolean descending = !in.accept("ASC") && in.accept("DESC");
        if (in.accept("NULLS") && !in.accept("FIRST")) {
            in.expect("LAST");
        }
        return new IndexDefinition.Key(column, descending);
    }

    /** Collects the values of a conjunction that compares {@code name} and {@code mount} with strings. */
    private static void collect(SqlNode condition, Map<String, String> equalities) {
        if (condition instanceof SqlCall and && and.getKind() == SqlKind.AND) {
            and.getOperandList().forEach(term -> collect(term, equalities));
        } else if (condition instanceof SqlCall equals && equals.getKind() == SqlKind.EQUALS
                && equals.operand(0) instanceof SqlIdentifier column
                && Set.of("name", "mount").contains(column.toString())
                && equals.operand(1) instanceof SqlCharStringLiteral value) {
            equalities.put(column.toString(), value.getValueAs(String.class));
        } else {
            throw unsupported();
        }
    }

    private static SqlFailure unsupported() {
        return IndexStatement.unsupported();
    }
}
