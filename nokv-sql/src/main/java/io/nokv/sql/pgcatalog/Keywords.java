package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.unnest.SetFunctions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The words that PostgreSQL restricts as names. They include all words that NoKV reserves. */
final class Keywords {
    private record Category(String code, String description) {}

    private static final Map<String, Category> WORDS = new TreeMap<>();

    static {
        add(new Category("R", "reserved"),
                """
                        all analyse analyze and any array as asc asymmetric both case cast check collate column constraint create
                        current_catalog current_date current_role current_time current_timestamp current_user default deferrable desc distinct
                        do else end except false fetch for foreign from grant group having in initially intersect into lateral leading limit
                        localtime localtimestamp not null offset on only or order placing primary references returning select session_user some
                        symmetric table then to trailing true union unique user using variadic when where window with""");
        add(new Category("T", "reserved (can be function or type name)"),
                """
                        authorization binary collation concurrently cross current_schema freeze full ilike inner is isnull join left like
                        natural notnull outer overlaps right similar tablesample verbose""");
        add(new Category("C", "unreserved (cannot be function or type name)"),
                """
                        between bigint bit boolean char character coalesce dec decimal exists extract float greatest grouping inout int integer
                        interval least national nchar none normalize nullif numeric out overlay position precision real row setof smallint
                        substring time timestamp treat trim values varchar xmlattributes xmlconcat xmlelement xmlexists xmlforest xmlnamespaces
                        xmlparse xmlpi xmlroot xmlserialize xmltable""");
    }

    private Keywords() {}

    private static void add(Category category, String words) {
        for (String word : words.split("\\s+", -1)) {
            WORDS.put(word, category);
        }
    }

    static boolean needsQuotes(String word) {
        return WORDS.containsKey(word);
    }

    /** Registers the columns of {@code pg_get_keywords()}. */
    static void register(CatalogFunctions into) {
        column(into, "word", List.copyOf(WORDS.keySet()));
        column(into, "catcode", WORDS.values().stream().map(Category::code).toList());
        column(into, "catdesc", WORDS.values().stream().map(Category::description).toList());
    }

    private static void column(CatalogFunctions into, String name, List<String> values) {
        into.add(SetFunctions.setOf("pg_get_keywords", name), Column.Type.TEXT_ARRAY, List.of(),
                (_, _) -> values);
    }
}
