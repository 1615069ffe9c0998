package io.nokv.sql.engine;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a database from release 0.6.0, only the definitions from before the upgrade have RE2's rules. */
final class StoredRegexRulesTest extends DefinitionFixture {
    private void setUsesRe2(boolean usesRe2) {
        sql.fs.namespace().setUsesRe2(usesRe2);
        use(sql.openSession());
    }

    /** Each condition holds for the text é by PostgreSQL's rules, and not by RE2's. */
    @ParameterizedTest
    @ValueSource(strings = {"s ~ '\\w'", "s ~* ANY (ARRAY['\\w'])", "regexp_like(s, '\\w')",
            "regexp_match(s, '\\w') IS NOT NULL", "substring(s FROM '\\w') IS NOT NULL", "s SIMILAR TO '[[:alpha:]]'",
            "to_jsonb(s) @? '$ ? (@ like_regex \"[[:alpha:]]\")'",
            "jsonb_path_exists(to_jsonb(s), '$ ? (@ like_regex \"[[:alpha:]]\")')",
            "EXISTS (SELECT FROM regexp_matches(s, '\\w'))", "EXISTS (SELECT FROM jsonb_path_query(to_jsonb(s),"
                    + " '$ ? (@ like_regex \"[[:alpha:]]\")'))"})
    void oldViewsNewViewsAndQueriesMixInOnePlan(String condition) {
        String query = "SELECT s, " + condition + " AS found FROM t";
        execute("CREATE TABLE t AS SELECT 'é'::text AS s", "CREATE VIEW old AS " + query);
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        setUsesRe2(true);
        execute("CREATE VIEW new AS " + query, "CREATE TEMP VIEW own AS " + query,
                "CREATE VIEW above AS SELECT found, " + condition + " AS again FROM old");
        check("false|true", "SELECT found, " + condition + " FROM old");
        check("false|true", "TABLE above");
        check("true|true", "SELECT new.found, own.found FROM new, own");
        check("", "SELECT s FROM old WHERE found OR NOT (" + condition + ")");

        execute("SET search_path = ''");
        List<String> dumped = List.of(rows("SELECT pg_get_viewdef('public.old'::regclass)"),
                rows("SELECT pg_get_viewdef('public.new'::regclass)"));
        execute("DROP VIEW public.old, public.new CASCADE", "SET nokv.snapshot = 'v1'", "SET nokv.snapshot_views = on");
        check("false", "SELECT found FROM old");
        for (boolean usesRe2 : new boolean[]{true, false}) {
            setUsesRe2(usesRe2);
            execute("CREATE OR REPLACE VIEW a AS " + dumped.getFirst(),
                    "CREATE OR REPLACE VIEW b AS " + dumped.getLast());
            check("false|true", "SELECT a.found, b.found FROM a, b");
        }
    }

    @Test
    void checksAndDefaultsKeepTheirRulesThroughDdlCopiesAndDumps() {
        execute("CREATE TABLE t (old text CONSTRAINT narrow CHECK (old ~ '\\w'), d boolean DEFAULT ('é' ~ '\\w'))");
        setUsesRe2(true);
        execute("ALTER TABLE t ADD new text CONSTRAINT wide CHECK (new ~ '\\w'), ADD e boolean DEFAULT ('é' ~ '\\w')",
                "CREATE TABLE copied (LIKE t INCLUDING ALL)", "CREATE TEMP TABLE own (LIKE t INCLUDING ALL)",
                "SET search_path = ''");
        String check = "SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'public.t'::regclass"
                + " AND conname = ";
        String initial = "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.t'::regclass"
                + " AND adnum = ";
        String dump = "CREATE TABLE loaded (old text " + rows(check + "'narrow'") + ", d boolean DEFAULT "
                + rows(initial + 2) + ", new text " + rows(check + "'wide'") + ", e boolean DEFAULT "
                + rows(initial + 4) + ")";
        execute(dump);
        List.of("t", "copied", "own", "loaded").forEach(this::checkRules);
        setUsesRe2(false);
        execute("DROP TABLE loaded", dump);
        checkRules("loaded");
    }

    private void checkRules(String table) {
        check("false|true", "INSERT INTO " + table + " (old, new) VALUES ('e', 'é') RETURNING d, e");
        fails("23514", "UPDATE " + table + " SET old = 'é'");
        fails("23514", "ALTER TABLE " + table + " ALTER old TYPE text USING new");
    }
}
