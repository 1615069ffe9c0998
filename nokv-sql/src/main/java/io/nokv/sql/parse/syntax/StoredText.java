package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.parse.ZonedTimes;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.pgcatalog.ParsedText;
import io.nokv.sql.pgcatalog.SequenceFunctions;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.apache.calcite.util.Util;
import org.jspecify.annotations.Nullable;

/** The relations, types and strings in the stored text of a view, a default or a check. */
public final class StoredText implements ParsedText {
    private final String text;
    private final SqlNode tree;
    private final List<Token> tokens = new ArrayList<>();
    private final List<Token> strings;
    private final List<TableSpan> tables;
    private final List<SqlIdentifier> qualifiedColumns = new ArrayList<>();
    private final List<SqlIdentifier> relations = new ArrayList<>();
    private final List<SqlIdentifier> types = new ArrayList<>();
    private final List<SqlParserPos> localTimes = new ArrayList<>();
    private final Set<String> bounds = new HashSet<>();
    private final List<SqlCharStringLiteral> sequences = new ArrayList<>();

    private StoredText(String text, Function<QueryParser, SqlNode> rule) {
        TokenStream source = new TokenStream(text, () -> {});
        this.text = text;
        this.tree = rule.apply(new QueryParser(source));
        for (TokenStream in = new TokenStream(text, () -> {}); !in.isEnd();) {
            tokens.add(in.next());
        }
        this.strings = tokens.stream().filter(token -> token.kind() == Token.Kind.STRING).toList();
        visit(tree, Set.of());
        this.tables = source.tables().stream().filter(span -> relations.stream()
                .anyMatch(name -> name.getParserPosition().equals(span.name().getParserPosition()))).toList();
    }

    public static StoredText ofExpression(String text) {
        return new StoredText(text, parser -> parser.expressions().expression());
    }

    public static StoredText ofQuery(String text) {
        return new StoredText(text, QueryParser::query);
    }

    /** @param common the names of the enclosing WITH queries */
    private void visit(@Nullable SqlNode node, Set<String> common) {
        switch (node) {
            case SqlNodeList list -> list.forEach(item -> visit(item, common));
            case SqlWith with -> {
                Set<String> inner = new HashSet<>(common);
                for (SqlNode each : with.withList) {
                    SqlWithItem item = (SqlWithItem) each;
                    if (item.recursive.booleanValue()) {
                        inner.add(lastName(item.name));
                    }
                    visit(item.query, inner);
                    inner.add(lastName(item.name));
                }
                visit(with.body, inner);
            }
            case SqlCall call -> {
                if (ZonedTimes.convertsLocalTime(call)) {
                    SqlNode time = call.operand(0) instanceof SqlCall cast && cast.getKind() == SqlKind.CAST
                            ? cast.operand(0)
                            : call.operand(0);
                    if (time instanceof SqlLiteral) {
                        localTimes.add(time.getParserPosition());
                    }
                }
                if (call.getKind() == SqlKind.BETWEEN || Set.of("<", "<=", ">", ">=").contains(Trees.name(call))) {
                    for (SqlNode operand : call.getOperandList()) {
                        if (operand instanceof SqlCharStringLiteral string) {
                            bounds.add(string.getValueAs(String.class));
                        }
                    }
                }
                if (argumentOfNextval(call) instanceof SqlCharStringLiteral name) {
                    sequences.add(name);
                }
                if (call instanceof SqlSelect select) {
                    addRelations(select.getFrom(), common);
                }
                call.getOperandList().forEach(operand -> visit(operand, common));
            }
            case SqlIdentifier column when column.names.size() == 3
                    && Catalog.isStoredSchema(column.names.getFirst()) ->
                qualifiedColumns.add(column);
            case SqlDataTypeSpec type -> {
                SqlTypeNameSpec element = type.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec array
                        ? array.getElementTypeName()
                        : type.getTypeNameSpec();
                if (element instanceof SqlUserDefinedTypeNameSpec
                        && !TypeNames.isBuiltIn(lastName(element.getTypeName()))) {
                    types.add(new SqlIdentifier(List.of(element.getTypeName().getSimple().split("\\.", 2)),
                            element.getParserPos()));
                }
            }
            case null, default -> {
                // Other nodes name neither relations nor types.
            }
        }
    }

    private void addRelations(@Nullable SqlNode from, Set<String> common) {
        if (from instanceof SqlIdentifier name && !(name.isSimple() && common.contains(lastName(name)))) {
            relations.add(name);
        } else if (from instanceof SqlJoin join) {
            addRelations(join.getLeft(), common);
            addRelations(join.getRight(), common);
        } else if (from instanceof SqlCall call && !call.isA(SqlKind.QUERY)
                && !call.isA(Set.of(SqlKind.UNNEST, SqlKind.COLLECTION_TABLE))
                && call.operandCount() > 0) {
            addRelations(call.operand(0), common);
        }
    }

    private static String lastName(SqlIdentifier name) {
        return name.names.getLast().toLowerCase(Locale.ROOT);
    }

    @Override
    public List<String> relations() {
        return relations.stream().map(StoredText::lastName).distinct().toList();
    }

    @Override
    public List<String> currentUserRelations() {
        return tables.stream().filter(span -> RelationStatement.Name.of(span.name()).mayBeStored())
                .map(TableSpan::reference)
                .filter(reference -> reference.version().isEmpty() && !Catalog.has(Catalog.SCHEMA, reference.name()))
                .map(ViewSource.Reference::name).toList();
    }

    @Override
    public List<String> types() {
        return types.stream().map(StoredText::lastName).distinct().toList();
    }

    @Override
    public boolean hasLabels(List<String> labels) {
        SqlNode query = tree instanceof SqlOrderBy ordered ? ordered.query : tree;
        return (query instanceof SqlWith with ? with.body : query) instanceof SqlSelect select && labels.equals(select
                .getSelectList().stream().map(item -> Objects.toString(SqlValidatorUtil.alias(item), "")).toList());
    }

    @Override
    public @Nullable String onlyString() {
        SqlNode value = tree.getKind() == SqlKind.CAST && !types.isEmpty() ? ((SqlCall) tree).operand(0) : tree;
        return value instanceof SqlCharStringLiteral literal ? literal.getValueAs(String.class) : null;
    }

    /** Returns whether a string is an operand of a comparison that depends on the sort order. */
    public boolean isBound(String value) {
        return bounds.contains(value);
    }

    @Override
    public List<String> strings() {
        return strings.stream().map(Token::value).toList();
    }

    /** Returns the index of the string with which a literal ends. Returns -1 for a generated literal, and for a local time before AT TIME ZONE. */
    public int indexOfString(SqlParserPos literal, String value) {
        int index = Collections.binarySearch(Util.transform(strings, Token::position), literal,
                Comparator.comparingInt(SqlParserPos::getEndLineNum).thenComparingInt(SqlParserPos::getEndColumnNum));
        return index >= 0 && strings.get(index).value().equals(value)
                && localTimes.stream().noneMatch(literal::overlaps) ? index : -1;
    }

    /** Works like {@link #drawnSequence()} for a default, which may be absent. */
    public static @Nullable String sequenceOf(@Nullable String expression) {
        return expression == null ? null : ofExpression(expression).drawnSequence();
    }

    @Override
    public @Nullable String drawnSequence() {
        return tree instanceof SqlCall call && argumentOfNextval(call) instanceof SqlCharStringLiteral name
                ? storedSequence(name)
                : null;
    }

    private static @Nullable SqlNode argumentOfNextval(SqlCall call) {
        return Trees.name(call).equals("nextval") && call.operandCount() == 1 ? call.operand(0) : null;
    }

    private static @Nullable String storedSequence(SqlCharStringLiteral name) {
        return SequenceFunctions.storedName(name.getValueAs(String.class));
    }

    /** Returns whether a call is one of nextval that names a permanent sequence by a constant. */
    public static boolean drawsStoredSequence(SqlCall call) {
        return argumentOfNextval(call) instanceof SqlCharStringLiteral name && storedSequence(name) != null;
    }

    /** Works like {@link #drawnSequences()} for a default, which may be absent. */
    public static List<String> sequencesOf(@Nullable String expression) {
        return expression == null ? List.of() : ofExpression(expression).drawnSequences();
    }

    @Override
    public List<String> drawnSequences() {
        return sequences.stream().map(StoredText::storedSequence).filter(Objects::nonNull).distinct().toList();
    }

    /** Returns the text with qualified names in its calls of nextval. {@code rename} maps lower-case names. */
    public String withSequences(UnaryOperator<String> rename) {
        Map<Integer, String> names = new HashMap<>();
        for (SqlCharStringLiteral literal : sequences) {
            String name = storedSequence(literal);
            if (name != null) {
                names.put(indexOfString(literal.getParserPosition(), literal.getValueAs(String.class)),
                        "public." + Identifiers.quote(rename.apply(name)));
            }
        }
        return printer().strings(names).print();
    }

    /** Returns whether the whole expression is a literal that means the same in every dialect. */
    public boolean isPlainLiteral() {
        return (tree.getKind() == SqlKind.MINUS_PREFIX ? ((SqlCall) tree).operand(0) : tree) instanceof SqlLiteral
                && isDialectNeutral();
    }

    /** Returns whether the text has the same values in every dialect. It may return false for one that does. */
    public boolean isDialectNeutral() {
        return DialectNeutrality.holdsFor(tree);
    }

    public boolean hasGroupBy() {
        return IntStream.range(1, tokens.size()).anyMatch(this::endsGroupBy);
    }

    private boolean endsGroupBy(int index) {
        return tokens.get(index - 1).key().equals("GROUP") && tokens.get(index).key().equals("BY");
    }

    /** Returns the text with further keys, each at the start of the last GROUP BY before its position. A key is a table's alias and a column. */
    public String withGroupKeys(List<SqlIdentifier> keys) {
        Comparator<SqlParserPos> byStart = Comparator.comparingInt(SqlParserPos::getLineNum)
                .thenComparingInt(SqlParserPos::getColumnNum);
        Map<Integer, Set<String>> byOffset = new TreeMap<>(Comparator.reverseOrder());
        for (SqlIdentifier key : keys) {
            int by = IntStream.range(1, tokens.size())
                    .filter(i -> endsGroupBy(i)
                            && byStart.compare(tokens.get(i).position(), key.getParserPosition()) < 0)
                    .max()
                    .orElseThrow();
            byOffset.computeIfAbsent(tokens.get(tokens.get(by + 1).key().equals("ALL") ? by + 1 : by).end(),
                    _ -> new LinkedHashSet<>())
                    .add(" " + CopyStatement.quoted(spelling(key.names.getFirst())) + "."
                            + CopyStatement.quoted(key.names.getLast()) + ",");
        }
        StringBuilder complete = new StringBuilder(text);
        byOffset.forEach((offset, added) -> complete.insert(offset, String.join("", added)));
        return complete.toString();
    }

    /** The planner keeps the case of an unquoted alias, which PostgreSQL folds. */
    private String spelling(String alias) {
        return text.contains(CopyStatement.quoted(alias)) ? alias : alias.toLowerCase(Locale.ROOT);
    }

    /** Returns the text with the tables of some columns. Each column has the position of its unqualified name. */
    public String withTables(List<SqlIdentifier> columns) {
        DefinitionPrinter printer = printer();
        for (SqlIdentifier column : columns) {
            if (!column.isSimple()) {
                String name = column.names.getLast();
                printer.setName(new SqlIdentifier(name, column.getParserPosition()), 1,
                        DefinitionPrinter.quoted(spelling(column.names.getFirst())) + "."
                                + DefinitionPrinter.quoted(name.toLowerCase(Locale.ROOT)));
            }
        }
        return printer.print();
    }

    /**
     * Returns the text with expressions for the versions that a constant names without a path: {@code FOR VERSION AS OF 'v1'} and {@code VERSION_OF('v1')}.
     *
     * @param expression returns null for a constant that stays
     */
    public String withVersions(Function<String, @Nullable String> expression) {
        DefinitionPrinter printer = printer();
        for (int i = 2; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            boolean isClause = i > 2 && hasKeys(i - 3, "VERSION", "AS", "OF")
                    && tables.stream().anyMatch(span -> span.versionEnd() == token.end());
            boolean isCall = hasKeys(i - 2, "VERSION_OF", "(") && hasKeys(i + 1, ")");
            String bound = token.kind() == Token.Kind.STRING && (isClause || isCall)
                    ? expression.apply(token.value())
                    : null;
            if (bound != null) {
                printer.set(token.position(), bound);
            }
        }
        return printer.print();
    }

    private boolean hasKeys(int first, String... keys) {
        return first + keys.length <= tokens.size()
                && IntStream.range(0, keys.length).allMatch(i -> tokens.get(first + i).key().equals(keys[i]));
    }

    public DefinitionPrinter printer() {
        return new DefinitionPrinter(this);
    }

    private DefinitionPrinter printer(boolean qualifiesAll) {
        return qualifiesAll ? printer().qualifyTypes("public") : printer();
    }

    @Override
    public String print(boolean qualifiesAll) {
        return printer(qualifiesAll).print();
    }

    @Override
    public String print(ViewDefinition view, RelationShape.Lookup lookup, boolean qualifiesAll) {
        if (view.binding() == null && !qualifiesAll) {
            return text;
        }
        ViewDefinition bound = view.binding() != null
                ? view
                : ViewBinder.bind(view,
                        (name, isTemporary, version) -> isTemporary ? null : lookup.find(name, false, version),
                        SearchPath.BUILT_IN_FIRST);
        return printer(qualifiesAll).relations(bound, lookup, qualifiesAll).print();
    }

    String text() {
        return text;
    }

    SqlNode tree() {
        return tree;
    }

    /** Returns the tables that are no WITH queries. */
    List<TableSpan> tables() {
        return tables;
    }

    List<SqlIdentifier> typeNames() {
        return types;
    }

    /** Returns the columns that are written with a schema. */
    List<SqlIdentifier> qualifiedColumns() {
        return qualifiedColumns;
    }

    Token stringToken(int index) {
        return strings.get(index);
    }

    /** Returns the token that starts at a position and all later ones, or none. */
    List<Token> tokensFrom(SqlParserPos position) {
        int index = Collections.binarySearch(Util.transform(tokens, Token::position), position,
                Comparator.comparingInt(SqlParserPos::getLineNum).thenComparingInt(SqlParserPos::getColumnNum));
        return index < 0 ? List.of() : tokens.subList(index, tokens.size());
    }
}
