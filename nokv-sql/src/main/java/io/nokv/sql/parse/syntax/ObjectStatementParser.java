package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.SequenceOptions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for statements about types, for ALTER SEQUENCE, and for changes of owners. */
record ObjectStatementParser(TokenStream in) {
    /** Reads such a statement, or returns null if another one comes next. */
    @Nullable
    RelationStatement statement() {
        SqlParserPos start = in.position();
        if (in.acceptUnlisted("REASSIGN", "OWNED")) {
            in.expect("BY");
            List<String> users = in.list(in::name);
            in.expect("TO");
            return new RelationStatement.ReassignOwned(users, owner(in));
        }
        if (in.acceptUnlisted("CREATE", "TYPE")) {
            return createEnum(start);
        }
        if (in.acceptUnlisted("DROP", "TYPE")) {
            boolean ifExists = in.accept("IF", "EXISTS");
            return new RelationStatement.DropTypes(in.list(() -> RelationStatementParser.name(in)), ifExists,
                    RelationStatementParser.behavior(in));
        }
        return in.is("ALTER") && Set.of("TYPE", "SEQUENCE", "VIEW").contains(in.peek(1).key()) ? alter(start) : null;
    }

    /** Reads the name of a new owner. Returns null for the session's user. */
    static @Nullable String owner(TokenStream in) {
        return in.acceptUnlisted("CURRENT_USER") || in.acceptUnlisted("SESSION_USER")
                || in.acceptUnlisted("CURRENT_ROLE") ? null : in.name();
    }

    private RelationStatement createEnum(SqlParserPos start) {
        SqlIdentifier name = in.tableName();
        if (!in.accept("AS", "ENUM")) {
            throw in.unsupported("CREATE TYPE without AS ENUM", start);
        }
        if (!RelationStatement.Name.of(name).mayBeStored()) {
            throw in.unsupported("a type in schema " + name.skipLast(1), start).withHint("omit the schema name");
        }
        in.expect("(");
        List<String> values = in.is(")") ? List.of() : in.list(in::string);
        in.expect(")");
        return new RelationStatement.CreateEnum(typeName(name.names.getLast()), values);
    }

    private static String typeName(String name) {
        String lower = RelationStatementParser.lower(name);
        if (TypeNames.isBuiltIn(lower)
                || new TypeParser(new TokenStream(lower.matches("[a-z]+") ? lower : "", () -> {})).isTypeKeyword(0)) {
            throw SqlState.DUPLICATE_OBJECT.failure("type \"" + name + "\" is built in; choose another name");
        }
        return name;
    }

    private RelationStatement alter(SqlParserPos start) {
        in.next();
        String kind = in.next().key();
        boolean ifExists = !kind.equals("TYPE") && in.accept("IF", "EXISTS");
        RelationStatement.Name name = RelationStatementParser.name(in);
        if (in.accept("OWNER", "TO")) {
            return new RelationStatement.SetOwner(kind, name, ifExists, owner(in));
        }
        if (in.isEnd()) {
            throw in.error();
        }
        if (kind.equals("VIEW") && in.accept("RENAME", "TO")) {
            return new RelationStatement.RenameView("ALTER VIEW", name, ifExists, in.identifier().getSimple());
        }
        if (kind.equals("VIEW") || in.is("SET")) {
            throw in.unsupported("this form of ALTER " + kind, start);
        }
        String renamed = in.accept("RENAME", "TO") ? in.identifier().getSimple() : null;
        if (kind.equals("SEQUENCE")) {
            return new RelationStatement.AlterSequence(name, ifExists,
                    renamed == null
                            ? new SequenceParser(in).ofSequence()
                            : new SequenceOptions(null, Map.of(), null, RelationStatementParser.lower(renamed), null));
        }
        if (renamed != null) {
            return new RelationStatement.RenameType(name, typeName(renamed));
        }
        if (in.accept("RENAME", "VALUE")) {
            String value = in.string();
            in.expect("TO");
            return new RelationStatement.RenameEnumValue(name, value, in.string());
        }
        if (!in.accept("ADD", "VALUE")) {
            throw in.unsupported("this form of ALTER TYPE", start);
        }
        boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
        String value = in.string();
        boolean before = in.accept("BEFORE");
        return new RelationStatement.AddEnumValue(name, value, ifNotExists,
                before || in.accept("AFTER") ? in.string() : null, before);
    }
}
