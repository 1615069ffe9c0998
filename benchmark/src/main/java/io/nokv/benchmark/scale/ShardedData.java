package io.nokv.benchmark.scale;

import java.sql.Connection;
import java.sql.SQLException;

/** The data of {@link ShardedQueries}: files at depth 9, with 100 in each directory, and a table with as many rows, which name scattered files. */
record ShardedData(int files) {
    static final int PROJECTS = 24;
    private static final int ROWS_PER_STATEMENT = 50_000;
    /** A prime, so that multiplying by it permutes the numbers of the files. */
    private static final long SCATTER = 7_919;
    private static final String BOXES = """
            CREATE TABLE boxes (id bigint PRIMARY KEY, class text, area bigint, path text)
            GRANT SELECT ON boxes TO ada
            """;

    /** Returns the path of a file. */
    String path(long n) {
        return "/data/p" + n * PROJECTS / files + "/2027/raw/set-" + n / 10_000 + "/train/shard-" + n / 1_000 + "/b"
                + n / 100 + "/img-" + n + ".jpg";
    }

    /** Returns the SQL expression of {@link #path} for the column {@code n}. */
    private String pathExpression() {
        return "'/data/p' || n * " + PROJECTS + " / " + files + " || '/2027/raw/set-' || n / 10000 || '/train/shard-'"
                + " || n / 1000 || '/b' || n / 100 || '/img-' || n || '.jpg'";
    }

    /** Creates and fills the tables of PostgreSQL, where a row-level policy stands for the grant. */
    void loadPostgres(Connection admin) throws SQLException {
        TeamSqlBenchmark.execute(admin,
                """
                        CREATE USER ada
                        CREATE TABLE files (path text COLLATE "C" PRIMARY KEY, name text, type text DEFAULT 'FILE', size bigint, uid bigint)
                        ALTER TABLE files ENABLE ROW LEVEL SECURITY
                        CREATE POLICY granted ON files TO ada USING (path LIKE '/data/%')
                        GRANT SELECT ON files TO ada
                        """
                        + BOXES);
        fill(admin, ", name", ", 'img-' || n || '.jpg'");
        TeamSqlBenchmark.execute(admin, "VACUUM ANALYZE\nCHECKPOINT");
    }

    /** Fills NoKV, which must have the user {@code ada}. */
    void loadNokv(Connection admin) throws SQLException {
        TeamSqlBenchmark.execute(admin, BOXES);
        fill(admin, "", "");
        TeamSqlBenchmark.execute(admin, "GRANT SELECT ON DIRECTORY '/data' TO ada");
    }

    private void fill(Connection admin, String moreColumns, String moreValues) throws SQLException {
        for (int first = 0; first < files; first += ROWS_PER_STATEMENT) {
            String numbers = "generate_series(" + first + "::bigint, "
                    + (Math.min(files, first + ROWS_PER_STATEMENT) - 1)
                    + "::bigint)";
            TeamSqlBenchmark.execute(admin, "INSERT INTO files (path, size, uid" + moreColumns + ") SELECT "
                    + pathExpression() + ", 1 + n * " + SCATTER + " % " + files + ", n / 100 % 50" + moreValues
                    + " FROM "
                    + numbers + " n\nINSERT INTO boxes SELECT id, 'class-' || id % 80, id % 1000, " + pathExpression()
                    + " FROM (SELECT id, id * " + SCATTER + " % " + files + " AS n FROM " + numbers + " id) scattered");
        }
    }
}
