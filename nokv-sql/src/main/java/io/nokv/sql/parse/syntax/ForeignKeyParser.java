package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.parse.RelationStatement;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for the REFERENCES clause of a column or of a FOREIGN KEY constraint. */
record ForeignKeyParser(TokenStream in, TableParser tables) {
    RelationStatement.ForeignKeySpec references(@Nullable String name, List<String> columns) {
        in.expect("REFERENCES");
        RelationStatement.Name parent = RelationStatementParser.name(in);
        return new RelationStatement.ForeignKeySpec(name, columns, parent, in.is("(") ? tables.names() : List.of(),
                rules());
    }

    private ForeignKey.Rules rules() {
        in.reject("MATCH", "PARTIAL");
        boolean matchFull = !in.accept("MATCH", "SIMPLE") && in.accept("MATCH", "FULL");
        boolean updateFirst = in.isAhead("ON", "UPDATE");
        ForeignKey.Action first = action(updateFirst ? "UPDATE" : "DELETE");
        ForeignKey.Action second = action(updateFirst ? "DELETE" : "UPDATE");
        SqlParserPos start = in.position();
        Optional<Boolean> declared = deferrable();
        boolean deferred = !in.accept("INITIALLY", "IMMEDIATE") && in.accept("INITIALLY", "DEFERRED");
        boolean deferrable = declared.or(this::deferrable).orElse(deferred);
        if (deferred && !deferrable) {
            throw in.invalid("a constraint that is declared INITIALLY DEFERRED must be DEFERRABLE", start);
        }
        in.reject("NOT", "VALID");
        return new ForeignKey.Rules(updateFirst ? first : second, updateFirst ? second : first, matchFull, deferrable,
                deferred);
    }

    private Optional<Boolean> deferrable() {
        return in.accept("DEFERRABLE")
                ? Optional.of(true)
                : in.accept("NOT", "DEFERRABLE") ? Optional.of(false) : Optional.empty();
    }

    private ForeignKey.Action action(String event) {
        if (!in.accept("ON", event)) {
            return ForeignKey.Action.NO_ACTION;
        }
        in.reject("SET", "DEFAULT");
        if (in.isAhead("SET", "NULL", "(")) {
            throw in.unsupported("SET NULL with a list of columns");
        }
        for (ForeignKey.Action action : ForeignKey.Action.values()) {
            if (in.accept(action.label().split(" "))) {
                return action;
            }
        }
        throw in.error("NO ACTION, RESTRICT, CASCADE or SET NULL");
    }
}
