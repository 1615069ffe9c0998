package io.nokv.sql.relation;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.parse.syntax.StoredText;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The enum types on which a table depends. */
public final class TypeUses {
    private TypeUses() {}

    /** Returns the lower-case names of the types that a table's columns, defaults and checks use. */
    public static List<String> of(TableDefinition table) {
        return table.kind() != TableDefinition.Kind.TABLE
                ? List.of()
                : Stream.concat(table.enums().stream().map(type -> type.name().toLowerCase(Locale.ROOT)),
                        table.expressions().flatMap(text -> StoredText.ofExpression(text).types().stream())).distinct()
                        .toList();
    }
}
