package io.nokv.sql.parse.syntax;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** PostgreSQL's statements that NoKV lacks. They are recognized by their first words, and the rest is not parsed. */
final class UnsupportedStatements {
    private static final List<List<String>> COMMANDS = phrases(
            """
                    CALL, CHECKPOINT, CLUSTER, COMMENT ON, COMMIT PREPARED, DO, IMPORT FOREIGN SCHEMA, LOAD,
                    NOTIFY, REFRESH MATERIALIZED VIEW, REINDEX, ROLLBACK PREPARED, SECURITY LABEL,
                    SET TRANSACTION SNAPSHOT, UPSERT, ALTER SYSTEM, ALTER SESSION,
                    ALTER DEFAULT PRIVILEGES, ALTER LARGE OBJECT""");
    /** The objects of CREATE, ALTER and DROP. A longer name precedes its prefix. */
    private static final List<List<String>> OBJECTS = phrases(
            """
                    ACCESS METHOD, AGGREGATE, CAST, COLLATION, CONVERSION, DATABASE, DOMAIN, EVENT TRIGGER, EXTENSION,
                    FOREIGN DATA WRAPPER, FOREIGN TABLE, FUNCTION, GROUP, LANGUAGE, MATERIALIZED VIEW, OPERATOR CLASS, OPERATOR FAMILY,
                    OPERATOR, POLICY, PROCEDURE, PUBLICATION, ROUTINE, RULE, SCHEMA, SEQUENCE, SERVER, STATISTICS, SUBSCRIPTION, TABLE,
                    TABLESPACE, TEXT SEARCH CONFIGURATION, TEXT SEARCH DICTIONARY, TEXT SEARCH PARSER, TEXT SEARCH TEMPLATE, TRANSFORM,
                    TRIGGER, TYPE, USER MAPPING FOR, USER MAPPING IF, VIEW""");
    /** The words between CREATE and the object. */
    private static final Set<String> MODIFIERS = Keywords
            .words("OR REPLACE GLOBAL LOCAL TEMP TEMPORARY UNLOGGED RECURSIVE CONSTRAINT DEFAULT TRUSTED PROCEDURAL");
    private static final int MAX_MODIFIERS = 5;
    private static final Set<String> FIRST_WORDS = COMMANDS.stream().map(List::getFirst)
            .collect(Collectors.toUnmodifiableSet());

    private UnsupportedStatements() {}

    private static List<List<String>> phrases(String text) {
        return Stream.of(text.strip().split(",\\s+")).map(phrase -> List.of(phrase.split(" "))).toList();
    }

    /** Fails with 0A000 and the name of the statement if one of them comes next. */
    static void reject(TokenStream in) {
        String verb = in.key();
        if (FIRST_WORDS.contains(verb)) {
            COMMANDS.forEach(words -> in.reject(words.toArray(String[]::new)));
        }
        if (!verb.equals("CREATE") && !verb.equals("ALTER") && !verb.equals("DROP")) {
            return;
        }
        int at = 1;
        String name = verb;
        while (at <= MAX_MODIFIERS && MODIFIERS.contains(in.peek(at).key())) {
            name += in.peek(at++).key().startsWith("TEMP") ? " TEMP" : "";
        }
        for (List<String> object : OBJECTS) {
            int first = at;
            if (IntStream.range(0, object.size()).allMatch(i -> in.is(first + i, object.get(i)))) {
                throw in.unsupported(
                        name + " " + (object.contains("MAPPING") ? "USER MAPPING" : String.join(" ", object)));
            }
        }
    }
}
