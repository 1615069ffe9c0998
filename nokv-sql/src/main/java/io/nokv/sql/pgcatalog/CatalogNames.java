package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.ObjectNames;
import io.nokv.sql.pgcatalog.CatalogSnapshot.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Resolves the names of catalog objects among those that the user of a statement can see. */
public final class CatalogNames implements ObjectNames {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,10}");

    private final Function<String, ParsedText> expressions;
    private final Function<String, ParsedText> queries;
    private final Predicate<NamespaceView> hidesRelations;
    private final DefinitionReader definitions;

    /** Takes the parsers for stored texts, whose package depends on this one. */
    public CatalogNames(Function<String, ParsedText> expressions, Function<String, ParsedText> queries,
            Predicate<NamespaceView> hidesRelations, DefinitionReader definitions) {
        this.definitions = definitions;
        this.hidesRelations = hidesRelations;
        this.expressions = expressions;
        this.queries = queries;
    }

    /** Returns whether the mount has a relation that the user cannot see. */
    boolean hidesRelations(NamespaceView view) {
        return hidesRelations.test(view);
    }

    DefinitionReader definitions() {
        return definitions;
    }

    ParsedText parseExpression(String text) {
        return expressions.apply(text);
    }

    ParsedText parseQuery(String text) {
        return queries.apply(text);
    }

    @Override
    public String name(Column.Type type, long oid, Frame frame) {
        CatalogSnapshot catalog = CatalogSnapshot.of(frame);
        Optional<String> name = switch (type) {
            case REGCLASS -> catalog.relations().find(oid)
                    .map(relation -> catalog.relations().isVisible(relation)
                            && (relation.schema() != Schema.PUBLIC || catalog.listsPublic())
                                    ? relation.shortName()
                                    : relation.qualifiedName());
            case REGTYPE ->
                CatalogType.find(oid).map(CatalogType::sqlName).or(() -> new DefinitionTexts(catalog).type(oid));
            case REGPROC -> Routines.find(oid).map(Routine::name);
            case REGPROCEDURE -> Routines.find(oid).map(Routine::signature);
            case REGNAMESPACE -> Schema.of(oid).map(Schema::label);
            case REGROLE -> catalog.role(oid).map(role -> Identifiers.quote(role.name()));
            default -> throw new IllegalArgumentException(type.name());
        };
        return name.orElse(oid == 0 ? "-" : Long.toString(oid));
    }

    @Override
    public long oid(Column.Type type, String text, Frame frame) {
        if (text.equals("-")) {
            return 0;
        }
        return NUMBER.matcher(text).matches() ? Long.parseLong(text) : require(type, text, CatalogSnapshot.of(frame));
    }

    static long require(Column.Type type, String name, CatalogSnapshot catalog) {
        Long oid = find(type, name, catalog);
        if (oid != null) {
            return oid;
        }
        String what = " \"" + (name.length() > 64 ? name.substring(0, 64) + "..." : name) + "\" does not exist";
        throw switch (type) {
            case REGCLASS -> SqlState.UNDEFINED_TABLE.failure("relation" + what);
            case REGPROC, REGPROCEDURE -> SqlState.UNDEFINED_FUNCTION.failure("function" + what);
            case REGNAMESPACE -> new SqlFailure("3F000", "UNKNOWN_SCHEMA", "schema" + what, null);
            default -> SqlState.UNDEFINED_OBJECT.failure((type == Column.Type.REGROLE ? "role" : "type") + what);
        };
    }

    /** Returns the OID for a name, or null if there is no such object. */
    static @Nullable Long find(Column.Type type, String text, CatalogSnapshot catalog) {
        if (type == Column.Type.REGTYPE) {
            return CatalogType.parse(text).or(() -> catalog.relations().types().parse(text)).map(CatalogType::oid)
                    .orElse(null);
        }
        if (type == Column.Type.REGPROCEDURE) {
            return findOverload(text, catalog);
        }
        List<String> parts = Identifiers.split(text);
        String name = parts.getLast();
        String qualifier = parts.size() == 1 ? "" : parts.get(parts.size() - 2);
        Schema schema = Schema.named(qualifier).orElse(null);
        if ((parts.size() > 1 && schema == null) || parts.size() > 3
                || (parts.size() == 3 && !parts.getFirst().equals(catalog.database()))) {
            return null;
        }
        Optional<Long> oid = switch (type) {
            case REGCLASS -> catalog.relations().find(schema, name)
                    .or(() -> schema == Schema.NOKV ? catalog.relations().find(Schema.PUBLIC, name) : Optional.empty())
                    .map(Relation::oid);
            case REGPROC -> Routines.find(schema, name).map(Routine::oid);
            case REGNAMESPACE -> Schema.named(name)
                    .filter(_ -> schema == null)
                    .map(Schema::oid);
            case REGROLE -> Optional.ofNullable(catalog.roles().get(name)).filter(_ -> schema == null).map(Role::oid);
            default -> throw new IllegalArgumentException(type.name());
        };
        return oid.orElse(null);
    }

    /** Implements {@code to_regclass} and its relatives. Programs test for their own tables with it, so an unqualified relation must be visible. */
    static @Nullable Long findVisible(Column.Type type, String text, CatalogSnapshot catalog) {
        Long oid = find(type, text, catalog);
        return oid != null && type == Column.Type.REGCLASS && Identifiers.split(text).size() == 1
                && !catalog.relations().isVisible(catalog.relations().find(oid).orElseThrow()) ? null : oid;
    }

    /** Finds a function by its name and parameter types, such as {@code path_of(varchar, int8)}. */
    private static @Nullable Long findOverload(String text, CatalogSnapshot catalog) {
        int open = text.indexOf('(');
        if (open < 0 || !text.strip().endsWith(")")) {
            throw SqlState.INVALID_TEXT.failure("invalid input syntax for type regprocedure; write the function name"
                    + " followed by its parameter types in parentheses, as in 'path_of(varchar, int8)'");
        }
        Long first = find(Column.Type.REGPROC, text.substring(0, open), catalog);
        if (first == null) {
            return null;
        }
        String list = text.substring(open + 1, text.lastIndexOf(')'));
        // The catalog lists the parameters of type text as varchar.
        String signature = Arrays.stream(list.split(",", -1)).filter(_ -> !list.isBlank())
                .map(each -> CatalogType.parse(each)
                        .map(found -> found.name().equals("text") ? CatalogType.get("varchar") : found)
                        .map(CatalogType::sqlName).orElse("?"))
                .collect(Collectors.joining(",", Routines.find(first).orElseThrow().name() + "(", ")"));
        return Routines.all().stream().filter(routine -> routine.signature().equals(signature)).findFirst()
                .map(Routine::oid).orElse(null);
    }
}
