package io.nokv.sql.jsonpath;

import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.JSONB;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.MatchContext;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import io.nokv.sql.unnest.SetFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The functions and operators that evaluate a path. The path is a text, which {@link PathParser} compiles. */
public final class JsonPathFunctions {
    /** The document, the path, the variables, and whether errors about the data are suppressed. The last two are optional. */
    private static final List<Column.Type> PARAMETERS = List.of(JSONB, VARCHAR, JSONB, BOOLEAN);
    private static final Jsonb NO_VARIABLES = Jsonb.parse("{}");

    /**
     * The outcome of an evaluation.
     *
     * @param items those before the error, if there was one
     */
    private record Outcome(List<Jsonb> items, @Nullable SqlFailure error, boolean lax, boolean silent) {
        /** Returns the items, or throws the error unless it is suppressed. */
        List<Jsonb> checked() {
            if (error != null && !silent) {
                throw error;
            }
            return items;
        }

        @Nullable
        Boolean exists() {
            if (lax && !items.isEmpty()) {
                return true;
            }
            boolean found = !checked().isEmpty();
            return error == null ? found : null;
        }

        @Nullable
        Boolean matches() {
            Kind kind = checked().size() == 1 ? items.getFirst().kind() : null;
            if (kind != Kind.BOOLEAN && kind != Kind.NULL && !silent) {
                throw Path.mismatch("22038", "the JSON path does not return a single Boolean");
            }
            return kind == Kind.BOOLEAN ? (Boolean) items.getFirst().as(kind) : null;
        }
    }

    private interface Result {
        @Nullable
        Object of(Outcome outcome);
    }

    private JsonPathFunctions() {}

    public static void register(FunctionTable table) {
        add(table, "@?", BOOLEAN, 2, Outcome::exists);
        add(table, "@@", BOOLEAN, 2, Outcome::matches);
        for (int arity = 2; arity <= PARAMETERS.size(); arity++) {
            add(table, "jsonb_path_exists", BOOLEAN, arity, Outcome::exists);
            add(table, "jsonb_path_match", BOOLEAN, arity, Outcome::matches);
            add(table, SetFunctions.setOf("jsonb_path_query"), JSONB.array(), arity, Outcome::checked);
            add(table, "jsonb_path_query_array", JSONB, arity, outcome -> Jsonb.array(outcome.checked()));
            add(table, "jsonb_path_query_first", JSONB, arity,
                    outcome -> outcome.checked().stream().findFirst().orElse(null));
        }
    }

    private static void add(FunctionTable table, String name, Column.Type type, int arity, Result result) {
        table.add(name, Signature.of(type, PARAMETERS.subList(0, arity),
                Resolution.Builder.of(new Computed(name, false, (_, operands) -> {
                    AtomicReference<PathParser.Parsed> last = new AtomicReference<>();
                    return Computed.strict(operands, (v, frame) -> {
                        PathParser.Parsed path = last.get();
                        if (path == null || !path.text().equals(v[1])) {
                            path = PathParser.parse((String) v[1]);
                            last.set(path);
                        }
                        return result.of(evaluate(path, (Jsonb) v[0], arity > 2 ? (Jsonb) v[2] : NO_VARIABLES,
                                FunctionTable.isSymbol(name) || (arity > 3 && (Boolean) v[3]),
                                table.matchContext(frame)));
                    });
                }))));
    }

    private static Outcome evaluate(PathParser.Parsed path, Jsonb document, Jsonb variables, boolean silent,
            MatchContext statement) {
        if (variables.kind() != Kind.OBJECT) {
            throw SqlState.INVALID_PARAMETER.failure("the variables of a JSON path must be a JSON object");
        }
        List<Jsonb> items = new ArrayList<>();
        try {
            path.path().collect(new Path.Context(document, variables, path.lax(), 0, statement), document, items);
            return new Outcome(items, null, path.lax(), silent);
        } catch (SqlFailure e) {
            Path.suppress(e);
            return new Outcome(items, e, path.lax(), silent);
        }
    }
}
