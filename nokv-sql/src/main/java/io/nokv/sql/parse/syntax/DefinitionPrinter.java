package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.pgcatalog.Identifiers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.parser.SqlParserPos;

/**
 * The printer of views, defaults and checks. The planner and the catalogs both use its text, so they cannot disagree. It prints the relations, columns, types
 * and constants of the parse tree as its caller has resolved them, and all other tokens as the user wrote them. Used once.
 */
public final class DefinitionPrinter {
    /** A part of the text, which ends at an offset, and its new spelling. */
    private record Part(int end, Supplier<String> printed) {}

    private final StoredText parsed;
    /** The parts by their first offset. */
    private final NavigableMap<Integer, Part> parts = new TreeMap<>();

    DefinitionPrinter(StoredText parsed) {
        this.parsed = parsed;
    }

    /** Prints strings with other values. The keys are indexes into {@link StoredText#strings}. */
    public DefinitionPrinter strings(Map<Integer, String> values) {
        values.forEach((index, value) -> set(parsed.stringToken(index).position(), Identifiers.literal(value)));
        return this;
    }

    /** Prints a user's type under a new name. */
    public DefinitionPrinter renameType(String name, String label) {
        parsed.typeNames().stream().filter(type -> type.names.getLast().equalsIgnoreCase(name))
                .forEach(type -> setName(type, type.names.size(), quoted(label)));
        return this;
    }

    DefinitionPrinter qualifyTypes(String schema) {
        parsed.typeNames().forEach(
                type -> setName(type, type.names.size(), schema + "." + Identifiers.quote(type.names.getLast())));
        return this;
    }

    /** Prints a name differently. {@code count} is the number of its leading components to replace. */
    void setName(SqlIdentifier name, int count, String printed) {
        List<Token> tokens = parsed.tokensFrom(name.getParserPosition());
        // The parser also generates names, which have the position of some other token.
        if (!tokens.isEmpty() && tokens.getFirst().isName()
                && tokens.getFirst().value().equalsIgnoreCase(name.names.getFirst())) {
            parts.put(tokens.getFirst().start(), new Part(tokens.get(2 * count - 2).end(), () -> printed));
        }
    }

    void set(SqlParserPos position, String printed) {
        Token token = parsed.tokensFrom(position).getFirst();
        parts.put(token.start(), new Part(token.end(), () -> printed));
    }

    /** Prints the relations of a bound view so that the text has its original meaning today. A source that is not found stays as it is written. */
    public DefinitionPrinter relations(ViewDefinition view, RelationShape.Lookup lookup, boolean qualifiesAll) {
        Map<ViewSource.Reference, ViewSource.Match> matches = new HashMap<>();
        view.sources().stream().map(source -> source.resolve(lookup)).filter(Objects::nonNull)
                .forEach(match -> matches.put(match.source().reference(), match));
        Set<ViewSource.Reference> projected = projected(matches);
        for (TableSpan span : parsed.tables()) {
            ViewSource.Reference reference = span.reference();
            ViewSource.Match match = matches.get(reference);
            if (match != null) {
                table(span, match, projected.contains(reference), qualifiesAll);
            } else if (span.name().isSimple() && Catalog.isShareable(reference.name())) {
                boolean isUsers = view.sources().stream().anyMatch(source -> source.reference().equals(reference));
                setName(span.name(), 1, (isUsers ? "public." : "nokv.") + reference.name());
            }
        }
        return this;
    }

    /**
     * Returns the relations in which the text would find other columns today than at its definition. Each is printed as a subquery of its bound columns. Hiding
     * one relation's new column can expose another's, so the search repeats until nothing changes.
     */
    private Set<ViewSource.Reference> projected(Map<ViewSource.Reference, ViewSource.Match> matches) {
        Set<ViewSource.Reference> projected = new HashSet<>();
        for (int before = -1; before < projected.size();) {
            before = projected.size();
            Map<ViewSource.Reference, List<String>> offered = new HashMap<>();
            matches.forEach((reference, match) -> offered.put(reference,
                    projected.contains(reference) ? match.source().columnLabels() : match.relation().columnLabels()));
            ColumnUses uses = new ColumnUses(parsed, offered);
            matches.forEach((reference, match) -> {
                if (!uses.of(reference).equals(match.source().columnLabels())
                        || match.source().columns().stream().anyMatch(DefinitionPrinter::isRenamed)) {
                    projected.add(reference);
                }
            });
        }
        return projected;
    }

    private static boolean isRenamed(ViewSource.BoundColumn column) {
        return !column.label().equals(column.current().label());
    }

    private void table(TableSpan span, ViewSource.Match match, boolean isProjected, boolean qualifiesAll) {
        String written = span.name().names.getLast();
        boolean isRenamed = !match.relation().label().equals(written);
        // A WITH query could have the new name.
        boolean qualifies = qualifiesAll || isRenamed
                || Catalog.isShareable(written);
        if (!qualifies && !isProjected) {
            return;
        }
        String name = (qualifies || !span.name().isSimple()
                ? (match.source().isTemporary() ? TableDefinition.TEMP_SCHEMA : "public") + "."
                : "")
                + quoted(match.relation().label());
        parsed.qualifiedColumns().stream()
                .filter(column -> column.names.get(1).equalsIgnoreCase(written)
                        && !Catalog.has(column.names.getFirst(), written))
                .forEach(column -> setName(column, 2, quoted(written)));
        parts.put(span.start(), new Part(span.end(), () -> {
            String table = name + clause(span.nameEnd(), span.versionEnd());
            String alias = span.needsAlias() && (isRenamed || isProjected)
                    ? " AS " + quoted(written)
                    : clause(span.versionEnd(), span.aliasEnd());
            String sample = clause(span.aliasEnd(), span.end());
            return (span.isQuery() ? "SELECT * FROM " : "")
                    + (isProjected
                            ? "(SELECT " + columns(match.source()) + " FROM " + table + sample + ")" + alias
                            : table + alias + sample);
        }));
    }

    private String clause(int from, int to) {
        return from == to ? "" : " " + print(from, to).strip();
    }

    private static String columns(ViewSource source) {
        return source.columns().isEmpty()
                ? "1 AS nokv_row_" + source.reference().name().replaceAll("\\W", "_")
                : source.columns().stream()
                        .map(column -> quoted(column.current().label())
                                + (isRenamed(column) ? " AS " + quoted(column.label()) : ""))
                        .collect(Collectors.joining(", "));
    }

    /** Omits the quotes if both NoKV and PostgreSQL read the text as a name without them. */
    static String quoted(String name) {
        return Keywords.mayBeKeyword(name.toUpperCase(Locale.ROOT))
                ? CopyStatement.quoted(name)
                : Identifiers.quote(name);
    }

    public String print() {
        return print(0, parsed.text().length());
    }

    private String print(int from, int to) {
        StringBuilder out = new StringBuilder();
        int at = from;
        for (Map.Entry<Integer, Part> next = parts.ceilingEntry(at); next != null
                && next.getKey() < to; next = parts.ceilingEntry(at)) {
            append(out, parsed.text().substring(at, next.getKey()));
            append(out, next.getValue().printed.get());
            at = next.getValue().end;
        }
        append(out, parsed.text().substring(at, to));
        return out.toString();
    }

    /** Keeps two names apart that only a quote or a parenthesis has separated. */
    private static void append(StringBuilder out, String text) {
        boolean merges = !out.isEmpty() && !text.isEmpty() && isOfName(out.charAt(out.length() - 1))
                && isOfName(text.charAt(0));
        out.append(merges ? " " : "").append(text);
    }

    private static boolean isOfName(char character) {
        return character == '"' || Character.isJavaIdentifierPart(character);
    }
}
