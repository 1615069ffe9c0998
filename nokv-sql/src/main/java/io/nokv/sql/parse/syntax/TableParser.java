package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.catalog.TableDefinition.Identity;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Alteration;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.RelationStatement.ColumnSpec;
import io.nokv.sql.parse.RelationStatement.Constraint;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.type.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the columns and constraints of CREATE TABLE, and for the actions of ALTER TABLE. */
final class TableParser {
    /** The types that Spark writes for a database that it has no dialect for. */
    private static final Map<String, String> COLUMN_TYPES = Map.of("BIT(1)", "boolean", "BYTE", "smallint", "BLOB",
            "bytea");
    private static final Map<String, String> SERIALS = Map.of("SMALLSERIAL", "smallint", "SERIAL2", "smallint",
            "SERIAL", "integer", "SERIAL4", "integer", "BIGSERIAL", "bigint", "SERIAL8", "bigint");
    private static final Set<String> OTHER_CLAUSES = Keywords.words("COLLATE DEFERRABLE INITIALLY INCLUDE");

    private final TokenStream in;

    TableParser(TokenStream in) {
        this.in = in;
    }

    /** Reads a column or a constraint of the table, and adds it to its list. */
    void element(List<ColumnSpec> columns, List<Constraint> constraints) {
        if (in.is("LIKE")) {
            throw in.unsupported("LIKE after another element of CREATE TABLE");
        }
        Constraint constraint = constraint(null);
        if (constraint == null) {
            columns.add(column());
        } else {
            constraints.add(constraint);
        }
    }

    /** Reads one action of ALTER TABLE. */
    Alteration alteration() {
        SqlParserPos start = in.position();
        if (in.accept("ADD")) {
            Constraint constraint = in.accept("COLUMN") ? null : constraint(null);
            if (constraint != null) {
                in.reject("NOT", "VALID");
                return new Alteration.AddConstraint(constraint);
            }
            boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
            return new Alteration.AddColumn(column(), ifNotExists);
        }
        if (in.accept("RENAME", "TO")) {
            return new Alteration.RenameTable(name());
        }
        if (in.accept("OWNER", "TO")) {
            return new Alteration.SetOwner(ObjectStatementParser.owner(in));
        }
        String verb = in.key();
        if (!Set.of("DROP", "RENAME", "ALTER").contains(verb) || in.isAhead("ALTER", "CONSTRAINT")) {
            throw in.isName(0)
                    ? in.unsupported("this form of ALTER TABLE", start)
                    : in.error("ADD, DROP, RENAME or ALTER");
        }
        in.next();
        boolean ofConstraint = !in.accept("COLUMN") && in.accept("CONSTRAINT");
        boolean ifExists = verb.equals("DROP") && in.accept("IF", "EXISTS");
        String name = name();
        if (verb.equals("DROP")) {
            boolean cascades = RelationStatementParser.behavior(in);
            return ofConstraint
                    ? new Alteration.DropConstraint(name, ifExists, cascades)
                    : new Alteration.DropColumn(name, ifExists, cascades);
        }
        if (verb.equals("RENAME")) {
            in.expect("TO");
            return ofConstraint
                    ? new Alteration.RenameConstraint(name, name())
                    : new Alteration.RenameColumn(name, name());
        }
        return columnAlteration(name);
    }

    private Alteration columnAlteration(String column) {
        if (in.accept("TYPE") || in.accept("SET", "DATA", "TYPE")) {
            return new Alteration.SetType(column, type(column), in.accept("USING") ? expression() : null);
        }
        SequenceParser sequence = new SequenceParser(in);
        if (sequence.isAtAlteration()) {
            return sequence.alteration(column);
        }
        if (in.acceptUnlisted("DROP", "IDENTITY")) {
            return new Alteration.DropIdentity(column, in.accept("IF", "EXISTS"));
        }
        if (in.acceptUnlisted("ADD", "GENERATED")) {
            return new Alteration.AddIdentity(column, SequenceParser.generated(in), identity(in.position()));
        }
        boolean sets = !in.accept("DROP");
        if (sets) {
            in.expect("SET");
        }
        if (in.accept("DEFAULT")) {
            Dialect dialect = Dialect.ofDumpComment(in.gap());
            return new Alteration.SetDefault(column, sets ? expression() : null, dialect);
        }
        in.expect("NOT", "NULL");
        return new Alteration.SetNotNull(column, sets);
    }

    private String name() {
        return in.identifier().getSimple();
    }

    /** Reads names in parentheses. */
    List<String> names() {
        return in.nameList().stream().map(name -> ((SqlIdentifier) name).getSimple()).toList();
    }

    /** Reads an expression, and returns its text. */
    private String expression() {
        Token first = in.peek();
        new QueryParser(in).expressions().expression();
        return in.textFrom(first);
    }

    /** Reads a constraint of a column, or of the table if that is null. Returns null if none comes next. */
    private @Nullable Constraint constraint(@Nullable String column) {
        String name = in.acceptUnlisted("CONSTRAINT") ? in.name() : null;
        if (column == null ? in.acceptUnlisted("FOREIGN", "KEY") : in.is("REFERENCES")) {
            return new ForeignKeyParser(in, this).references(name, column == null ? names() : List.of(column));
        }
        if (in.isAhead("EXCLUDE", "(") || in.isAhead("EXCLUDE", "USING")) {
            throw in.unsupported("an exclusion constraint");
        }
        Constraint constraint = null;
        if (in.acceptUnlisted("CHECK", "(")) {
            Dialect dialect = Dialect.ofDumpComment(in.gap());
            constraint = new RelationStatement.CheckSpec(name, expression(), dialect);
            in.expect(")");
        } else if (in.is("UNIQUE") || in.isAhead("PRIMARY", "KEY")) {
            boolean primary = in.is("PRIMARY");
            in.skip(primary ? 2 : 1);
            in.reject("NULLS", "NOT", "DISTINCT");
            in.acceptUnlisted("NULLS", "DISTINCT");
            in.reject("USING", "INDEX");
            constraint = new RelationStatement.IndexSpec(name, column == null ? names() : List.of(column), List.of(),
                    true, primary, true, null);
        } else if (name != null && column == null) {
            throw in.error("CHECK, FOREIGN KEY, PRIMARY KEY or UNIQUE");
        }
        if (constraint != null || column != null) {
            in.acceptUnlisted("NOT", "DEFERRABLE");
            in.acceptUnlisted("INITIALLY", "IMMEDIATE");
            if (OTHER_CLAUSES.contains(in.key())) {
                throw in.unsupported(in.key() + " in the definition of a table");
            }
        }
        return constraint;
    }

    private ColumnSpec column() {
        String name = name();
        String serial = SERIALS.get(in.key());
        in.skip(serial == null ? 0 : 1);
        String type = serial == null ? type(name) : serial;
        SequenceOptions sequence = serial == null ? null : SequenceOptions.NONE.orType(SequenceParser.type(type));
        List<Constraint> constraints = new ArrayList<>();
        Identity identity = Identity.NONE;
        boolean notNull = false;
        String initial = null;
        Dialect dialect = null;
        while (true) {
            Constraint constraint = constraint(name);
            SqlParserPos position = in.position();
            if (constraint != null) {
                constraints.add(constraint);
            } else if ((in.is("DEFAULT") || in.is("GENERATED")) && (initial != null || sequence != null)) {
                throw in.invalid("multiple default values specified for column \"" + name + "\"", position);
            } else if (in.accept("NOT", "NULL")) {
                notNull = true;
            } else if (in.accept("DEFAULT")) {
                dialect = Dialect.ofDumpComment(in.gap());
                initial = expression();
            } else if (in.accept("GENERATED")) {
                identity = SequenceParser.generated(in);
                sequence = identity(position).orType(SequenceParser.type(type));
            } else if (!in.accept("NULL")) {
                return new ColumnSpec(name, type, notNull || sequence != null, initial, dialect, sequence, identity,
                        constraints);
            }
        }
    }

    private SequenceOptions identity(SqlParserPos start) {
        in.expect("AS");
        if (in.is("(")) {
            throw in.unsupported("a generated column", start);
        }
        in.expect("IDENTITY");
        return new SequenceParser(in).ofIdentity();
    }

    /** Reads the type of a column, and returns its text. */
    private String type(String name) {
        Token first = in.peek();
        TypeName type = new TypeParser(in).type();
        String synonym = COLUMN_TYPES.get(in.textFrom(first).toUpperCase(Locale.ROOT));
        if (synonym != null) {
            return synonym;
        }
        // Only a cast accepts these types.
        if (type.name().equals("any")) {
            throw in.unsupported("a column of type ANY", type.position());
        }
        if (type.modifiers().equals(List.of(0)) && !type.name().startsWith("time") && !type.name().equals("interval")) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the length or precision of column " + name + " must be at least 1");
        }
        if (!type.name().equals("bpchar")) {
            return in.textFrom(first);
        }
        return RelationStatement.CHAR_TYPE + (type.modifiers().isEmpty() ? "" : "(" + type.modifiers().getFirst() + ")")
                + "[]".repeat(type.dimensions());
    }
}
