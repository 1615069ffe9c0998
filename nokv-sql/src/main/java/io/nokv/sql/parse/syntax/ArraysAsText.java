package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.row.Trees;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;

/** The concatenation of text with the arrays that were text in release 0.2.0, as in {@code string_to_array(path, '/') || '!'}. */
final class ArraysAsText {
    private static final Set<String> FUNCTIONS = Set.of("string_to_array", "parse_ident");
    private static final Pattern ARRAY_START = Pattern.compile("\\s*[{\\[]");

    private ArraysAsText() {}

    /** Casts these arrays to text if the terms of a {@code ||} chain would otherwise fail, because a string would have to be an array. */
    static List<SqlNode> inConcatenation(List<SqlNode> terms) {
        int first = IntStream.range(0, terms.size()).filter(i -> wasText(terms.get(i))).findFirst()
                .orElse(terms.size());
        // An array that follows two terms has their concatenation as its first element.
        if (terms.stream().skip(first == 1 ? 0 : first).noneMatch(ArraysAsText::isPlainString)) {
            return terms;
        }
        return terms.stream()
                .map(term -> wasText(term)
                        ? TypeNames.cast(term, TypeName.of("varchar", term.getParserPosition()),
                                term.getParserPosition())
                        : term)
                .toList();
    }

    private static boolean wasText(SqlNode term) {
        return term.getKind() == SqlKind.ARRAY_QUERY_CONSTRUCTOR || FUNCTIONS.contains(Trees.name(term));
    }

    private static boolean isPlainString(SqlNode term) {
        return term instanceof SqlCharStringLiteral text
                && !ARRAY_START.matcher(text.getValueAs(String.class)).lookingAt();
    }
}
