package io.nokv.benchmark.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;

/** Queries of a labeling service that look up many rows by an index, or join five or six tables. Related rows are scattered over their tables. */
final class ReviewQueries {
    private static final int TEAMS = 20;
    private static final int PEOPLE = 400;
    private static final int DATASETS = 200;
    private static final int SAMPLES = 100_000;
    private static final int MARKS = 300_000;
    private static final int REVIEWS = 100_000;
    private static final String SCHEMA = """
            CREATE TABLE teams (id int PRIMARY KEY, name text NOT NULL)
            CREATE TABLE people (id int PRIMARY KEY, team_id int NOT NULL, name text NOT NULL)
            CREATE TABLE datasets (id int PRIMARY KEY, team_id int NOT NULL, name text NOT NULL)
            CREATE TABLE samples (id bigint PRIMARY KEY, dataset_id int NOT NULL, uri text NOT NULL, bytes bigint)
            CREATE TABLE marks (id bigint PRIMARY KEY, sample_id bigint NOT NULL, author_id int NOT NULL, label text, score double precision)
            CREATE TABLE reviews (id bigint PRIMARY KEY, mark_id bigint NOT NULL, reviewer_id int NOT NULL, is_accepted boolean)
            """;
    private static final String INDEXES = """
            samples (dataset_id)
            marks (sample_id)
            marks (author_id)
            reviews (mark_id)
            reviews (reviewer_id)
            """;
    private static final String QUERIES = """
            marks of three authors: SELECT label, avg(score) FROM marks WHERE author_id IN (5, 6, 7) GROUP BY label
            marks of a range of samples: SELECT count(*), max(score) FROM marks WHERE sample_id BETWEEN 5000 AND 7000
            labels of a dataset: SELECT m.label, count(*) FROM samples s JOIN marks m ON m.sample_id = s.id WHERE s.dataset_id = 17 GROUP BY 1
            unmarked samples: SELECT count(*) FROM samples s WHERE dataset_id < 4 AND NOT EXISTS (SELECT 1 FROM marks m WHERE m.sample_id = s.id)
            best mark of each sample: SELECT sum((SELECT max(score) FROM marks m WHERE m.sample_id = s.id)) FROM samples s WHERE dataset_id = 9
            reviews of a dataset: SELECT r.is_accepted, count(*) FROM samples s JOIN marks m ON m.sample_id = s.id JOIN reviews r ON r.mark_id = m.id WHERE s.dataset_id IN (3, 4) GROUP BY 1
            work of a reviewer: SELECT d.name, a.name, count(*) FROM reviews r JOIN marks m ON m.id = r.mark_id JOIN people a ON a.id = m.author_id JOIN samples s ON s.id = m.sample_id JOIN datasets d ON d.id = s.dataset_id WHERE r.reviewer_id = 33 GROUP BY 1, 2
            teams that mark a dataset: SELECT t.name, count(*) FROM datasets d JOIN samples s ON s.dataset_id = d.id JOIN marks m ON m.sample_id = s.id JOIN people p ON p.id = m.author_id JOIN teams t ON t.id = p.team_id WHERE d.name = 'set 42' GROUP BY 1
            rejections within a team: SELECT p.name, count(*) FROM teams t JOIN datasets d ON d.team_id = t.id JOIN samples s ON s.dataset_id = d.id JOIN marks m ON m.sample_id = s.id JOIN reviews r ON r.mark_id = m.id JOIN people p ON p.id = r.reviewer_id WHERE t.name = 'team 3' AND NOT r.is_accepted GROUP BY 1
            history of a sample: SELECT d.name, a.name, t.name, r.is_accepted FROM samples s JOIN datasets d ON d.id = s.dataset_id JOIN marks m ON m.sample_id = s.id JOIN people a ON a.id = m.author_id JOIN teams t ON t.id = a.team_id JOIN reviews r ON r.mark_id = m.id WHERE s.id = 4711
            """;

    private ReviewQueries() {}

    /** Creates and fills the tables, and returns the queries by name. */
    static Map<String, String> load(Connection connection) throws SQLException {
        for (String sql : SCHEMA.lines().toList()) {
            TableCommands.execute(connection, sql);
        }
        SplittableRandom random = new SplittableRandom(1);
        TableCommands.copy(connection, "teams", TEAMS, id -> id + "\tteam " + id);
        TableCommands.copy(connection, "people", PEOPLE, id -> id + "\t" + id % TEAMS + "\tperson " + id);
        TableCommands.copy(connection, "datasets", DATASETS, id -> id + "\t" + id % TEAMS + "\tset " + id);
        TableCommands.copy(connection, "samples", SAMPLES,
                id -> id + "\t" + random.nextInt(DATASETS) + "\ts3://bucket/" + id + ".jpg\t"
                        + random.nextInt(1 << 20));
        TableCommands.copy(connection, "marks", MARKS, id -> id + "\t" + random.nextInt(SAMPLES) + "\t"
                + random.nextInt(PEOPLE) + "\tclass " + random.nextInt(30) + "\t" + random.nextInt(1_024) / 1_024.0);
        TableCommands.copy(connection, "reviews", REVIEWS, id -> id + "\t" + random.nextInt(MARKS) + "\t"
                + random.nextInt(PEOPLE) + "\t" + (random.nextInt(10) > 0));
        for (String index : INDEXES.lines().toList()) {
            TableCommands.execute(connection, "CREATE INDEX ON " + index);
        }
        Map<String, String> queries = new LinkedHashMap<>();
        QUERIES.lines().forEach(
                line -> queries.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2)));
        return queries;
    }
}
