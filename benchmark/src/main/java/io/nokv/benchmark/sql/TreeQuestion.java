package io.nokv.benchmark.sql;

import java.util.List;

/** A query over a realistic tree, for NoKV and for a table {@code entries} that has a column {@code path}. */
enum TreeQuestion {
    COUNT("how many entries", "SELECT count(*) FROM entries"),
    DU("du of everything", "SELECT files + directories - 1, bytes FROM TABLE(DU('/'))",
            "SELECT count(*), sum(size) FROM entries"),
    DU_INNER("du of a top directory", "SELECT files + directories - 1, bytes FROM TABLE(DU('$TOP'))",
            "SELECT count(*), sum(size) FROM entries WHERE path >= '$TOP/' AND path < '$TOP0'"),
    OWNERS("bytes by owner", "SELECT uid, sum(size) FROM entries GROUP BY uid"),
    LARGEST("the largest ten", "SELECT name, size FROM entries ORDER BY size DESC LIMIT 10"),
    LARGEST_PATHS("the largest ten with their paths", "SELECT path, size FROM files ORDER BY size DESC LIMIT 10",
            "SELECT path, size FROM entries ORDER BY size DESC LIMIT 10"),
    NAME("a file by its name", "SELECT path, size FROM files WHERE name = '$NAME'",
            "SELECT path, size FROM entries WHERE name = '$NAME'"),
    PREFIX("1,100 entries below a path prefix", "SELECT path, size FROM files WHERE path LIKE '$PREFIX/%'",
            "SELECT path, size FROM entries WHERE path LIKE '$PREFIX/%'"),
    PREFIX_OF_SUBTREE("the same through SUBTREE('/')",
            "SELECT path, size FROM SUBTREE('/') WHERE path LIKE '$PREFIX/%'", PREFIX.theirs),
    PREFIX_COUNT("counting them through SUBTREE('/')", "SELECT count(*) FROM SUBTREE('/') WHERE path LIKE '$PREFIX/%'",
            "SELECT count(*) FROM entries WHERE path LIKE '$PREFIX/%'"),
    DUPLICATES("duplicates by name and size", """
            SELECT name, size, count(*) FROM entries WHERE type = 'FILE' GROUP BY name, size HAVING count(*) > 1
            ORDER BY size * (count(*) - 1) DESC, name, size LIMIT 100"""),
    OLD("old bytes by owner",
            "SELECT uid, sum(size) FROM entries WHERE type = 'FILE' AND mtime < TIMESTAMP '2023-01-01 00:00:00' GROUP BY uid"),
    PATHS("bytes below a top directory by owner",
            "SELECT uid, sum(size) FROM files WHERE path LIKE '$TOP/%' GROUP BY uid",
            "SELECT uid, sum(size) FROM entries WHERE path LIKE '$TOP/%' GROUP BY uid"),
    MANIFEST("a join with a manifest of 1% of the paths",
            "SELECT count(*), sum(f.size) FROM manifest m JOIN files f ON f.path = m.path",
            "SELECT count(*), sum(f.size) FROM manifest m JOIN entries f ON f.path = m.path"),
    /** Comes last, because the other queries run without the index. */
    NAME_INDEXED("a file by its name, with an index", NAME.ours, NAME.theirs);

    final String title;
    final String ours;
    final String theirs;

    TreeQuestion(String title, String sql) {
        this(title, sql, sql);
    }

    TreeQuestion(String title, String ours, String theirs) {
        this.title = title;
        this.ours = ours;
        this.theirs = theirs;
    }

    /** Returns the statements that prepare a system for this query. */
    List<String> setUp(String target) {
        String table = target.equals("nokv") ? "files" : "entries";
        String manifest = "CREATE TEMP TABLE manifest AS SELECT path FROM " + table
                + " WHERE size % 100 = 7 ORDER BY md5(path)";
        return switch (this) {
            case NAME_INDEXED -> List.of("CREATE INDEX by_name ON " + table + " (name)");
            case MANIFEST -> target.equals("postgresql") ? List.of(manifest, "ANALYZE manifest") : List.of(manifest);
            default -> List.of();
        };
    }

    List<String> tearDown() {
        return switch (this) {
            case NAME_INDEXED -> List.of("DROP INDEX IF EXISTS by_name");
            case MANIFEST -> List.of("DROP TABLE IF EXISTS manifest");
            default -> List.of();
        };
    }
}
