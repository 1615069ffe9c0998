package io.nokv.benchmark.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Short queries of a labeling pipeline over 40,000 annotations, each of which needs the right index or join order. */
final class AnnotationQueries {
    private static final int ROWS = 40_000;
    private static final int ROWS_PER_FILE = 20;
    private static final int FILES_PER_DIRECTORY = 40;
    private static final int CLASSES = 4;

    private AnnotationQueries() {}

    private static String path(long file) {
        return "/labeled/" + file / FILES_PER_DIRECTORY + "/" + file + ".jpg";
    }

    /** Creates and fills the tables, and returns the queries by name. */
    static Map<String, String> load(Connection connection) throws SQLException {
        for (String sql : List.of(
                "CREATE TABLE annotations (id bigint PRIMARY KEY, path text NOT NULL, class int NOT NULL, x int)",
                "CREATE INDEX ON annotations (class)", "CREATE INDEX ON annotations (path)",
                "CREATE TABLE classes (id int PRIMARY KEY, name text)",
                "CREATE TABLE jobs (id bigint PRIMARY KEY, state text, priority int)",
                "CREATE INDEX ON jobs (state, priority DESC, id)")) {
            TableCommands.execute(connection, sql);
        }
        TableCommands.copy(connection, "files (path, size)", ROWS / ROWS_PER_FILE, file -> path(file) + "\t" + file);
        TableCommands.copy(connection, "annotations", ROWS,
                id -> id + "\t" + path(id / ROWS_PER_FILE) + "\t" + id % CLASSES + "\t" + id % 640);
        TableCommands.copy(connection, "classes", CLASSES, id -> id + "\tclass" + id);
        TableCommands.copy(connection, "jobs", ROWS, id -> id + (id % 2 == 0 ? "\tready\t" : "\tdone\t") + id % 7);
        String ofFile = "path = '" + path(47) + "'";
        String inDirectory = "f.path LIKE '/labeled/1/%'";
        Map<String, String> queries = new LinkedHashMap<>();
        queries.put("two indexed conditions", "SELECT id, x FROM annotations WHERE " + ofFile + " AND class = 1");
        queries.put("files without a class", "SELECT count(*) FROM files f WHERE " + inDirectory
                + " AND NOT EXISTS (SELECT 1 FROM annotations a WHERE a.path = f.path AND class = 1)");
        queries.put("join for one directory",
                "SELECT c.name, count(*), sum(f.size) FROM annotations a JOIN classes c ON c.id = a.class"
                        + " JOIN files f ON f.path = a.path WHERE " + inDirectory + " GROUP BY c.name");
        queries.put("max of the key", "SELECT max(id) FROM annotations");
        queries.put("OR of two indexes", "SELECT id, x FROM annotations WHERE id = 5 OR " + ofFile);
        queries.put("newest ten, joined",
                "SELECT a.id, name FROM annotations a JOIN classes c ON c.id = class ORDER BY a.id DESC LIMIT 10");
        queries.put("next job", "SELECT id FROM jobs WHERE state = 'ready' ORDER BY priority DESC, id LIMIT 1");
        return queries;
    }
}
