package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.parse.ZonedTimes;
import io.nokv.sql.pgcatalog.ParsedText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
import org.jspecify.annotations.Nullable;

/** The relations, types and strings in the stored text of a view, a default or a check. */
public final class StoredText implements ParsedText {
    private final String text;
    private final SqlNode tree;
    private final List<Token> tokens = new ArrayList<>();
    private final List<SqlIdentifier> relations = new ArrayList<>();
    private final List<SqlIdentifier> types = new ArrayList<>();
    private final List<SqlParserPos> localTimes = new ArrayList<>();

    private StoredText(String text, SqlNode tree) {
        this.text = text;
        this.tree = tree;
        for (TokenStream in = new TokenStream(text, () -> {}); !in.isEnd();) {
            tokens.add(in.next());
        }
        visit(tree, Set.of());
    }

    public static StoredText ofExpression(String text) {
        return new StoredText(text, StatementParser.expression(text));
    }

    public static StoredText ofQuery(String text) {
        return new StoredText(text, ((ParsedStatement.Planned) StatementParser.parse(text)).tree());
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
                if (call instanceof SqlSelect select) {
                    addRelations(select.getFrom(), common);
                }
                call.getOperandList().forEach(operand -> visit(operand, common));
            }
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
        } else if (from instanceof SqlCall call && !call.isA(SqlKind.QUERY) && call.getKind() != SqlKind.UNNEST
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

    /** Returns the lower-case names of the types that are not built in, without their schemas. */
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

    /** Returns whether a string is this value, or may be an array that has it. */
    public boolean mentions(String value) {
        return tokens.stream().anyMatch(token -> token.kind() == Token.Kind.STRING
                && (token.value().equals(value) || (token.value().startsWith("{") && token.value().contains(value))));
    }

    @Override
    public String qualified(String schema, Predicate<String> isStored) {
        Set<List<Integer>> starts = Stream
                .concat(types.stream(), relations.stream().filter(name -> isStored.test(lastName(name))))
                .filter(SqlIdentifier::isSimple).map(name -> start(name.getParserPosition()))
                .collect(Collectors.toSet());
        return replaced(token -> token.isName() && starts.contains(start(token.position()))
                ? (token.start() > 0 && Character.isLetter(text.charAt(token.start() - 1)) ? " " : "") + schema + "."
                        + text.substring(token.start(), token.end())
                : null);
    }

    private static List<Integer> start(SqlParserPos position) {
        return List.of(position.getLineNum(), position.getColumnNum());
    }

    /**
    * Replaces the strings, except the local times before AT TIME ZONE.
    *
    * @param replacement receives each value in turn, and returns its new SQL text or null to keep it
    */
    public String withStrings(Function<String, @Nullable String> replacement) {
        return replaced(
                token -> token.kind() == Token.Kind.STRING && localTimes.stream().noneMatch(token.position()::overlaps)
                        ? replacement.apply(token.value())
                        : null);
    }

    private String replaced(Function<Token, @Nullable String> replacement) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        for (Token token : tokens) {
            String other = replacement.apply(token);
            if (other != null) {
                result.append(text, copied, token.start()).append(other);
                copied = token.end();
            }
        }
        return result.append(text, copied, text.length()).toString();
    }
}
