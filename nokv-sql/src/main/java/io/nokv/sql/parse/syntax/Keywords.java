package io.nokv.sql.parse.syntax;

import java.util.Set;

/** The classes of keywords. NoKV reserves fewer words than PostgreSQL; the parser recognizes the others by the tokens around them. */
final class Keywords {
    /** Words that are names only in quotes, after AS, or after a dot. PostgreSQL reserves all of them. */
    static final Set<String> RESERVED = words(
            """
                    ANY AS CASE CREATE CROSS DEFAULT DISTINCT EXCEPT FETCH FROM FULL GRANT GROUP HAVING IN INNER INTERSECT INTO JOIN
                    LATERAL LEFT LIMIT NATURAL NULL OFFSET ON ORDER OUTER RIGHT SELECT SOME TABLE TABLESAMPLE THEN UNION USING WHEN
                    WHERE WINDOW WITH""");

    /** Words that continue or end an expression. They are column names only where they cannot be keywords. */
    static final Set<String> CONNECTIVES = words("""
            AND OR IS LIKE ILIKE SIMILAR BETWEEN ELSE END ASC DESC FOR RETURNING TO COLLATE ISNULL NOTNULL OVERLAPS AT
            NULLS ESCAPE""");

    /** Words that end a select list or a FROM item. */
    static final Set<String> CLAUSES = words("""
            FROM WHERE GROUP HAVING WINDOW ORDER LIMIT OFFSET FETCH UNION INTERSECT EXCEPT INTO ON""");

    /** Unreserved words that start a clause. They are aliases only if nothing that the clause needs follows them. */
    static final Set<String> SOFT_CLAUSES = words("FOR RETURNING MINUS QUALIFY BY SET MATCH_RECOGNIZE");

    private static final Set<String> VALUE_WORDS = words("TRUE FALSE UNKNOWN NOT ALL ARRAY ROW EXISTS INTERVAL PI");

    private Keywords() {}

    /** Returns whether an expression may read a word in upper case as something other than a column. */
    static boolean mayBeKeyword(String word) {
        return RESERVED.contains(word) || CONNECTIVES.contains(word) || VALUE_WORDS.contains(word);
    }

    /** Returns the words of a text that separates them by white space. */
    static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }
}
