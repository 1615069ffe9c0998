package io.nokv.benchmark.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;

/** Reports on a generated dataset for object detection, whose tables follow the layout of COCO. The engine has not been tuned on them. */
final class DetectionQueries {
    private static final int IMAGES = 60_000;
    private static final int OBJECTS = 450_000;
    private static final int PREDICTIONS = 300_000;
    private static final int CATEGORIES = 80;
    private static final String SCHEMA = """
            CREATE TABLE categories (id int PRIMARY KEY, name text NOT NULL, supercategory text NOT NULL)
            CREATE TABLE images (id bigint PRIMARY KEY, file_name text NOT NULL, width int, height int, split text, captured date)
            CREATE TABLE objects (id bigint PRIMARY KEY, image_id bigint NOT NULL, category_id int NOT NULL, w double precision, h double precision, is_crowd boolean, annotator text)
            CREATE TABLE predictions (model text, object_id bigint, category_id int, score double precision, PRIMARY KEY (model, object_id))
            """;
    private static final String QUERIES = """
            objects by category: SELECT c.name, count(*) FROM objects o JOIN categories c ON c.id = o.category_id GROUP BY c.name
            balance of the splits: SELECT i.split, o.category_id, count(*) FROM objects o JOIN images i ON i.id = o.image_id GROUP BY 1, 2
            small objects: SELECT count(*) FROM objects WHERE w * h < 1024 AND NOT is_crowd
            work of the annotators: SELECT annotator, count(*), count(DISTINCT image_id) FROM objects GROUP BY annotator
            the most crowded images: SELECT image_id, count(*) FROM objects GROUP BY image_id ORDER BY 2 DESC, 1 LIMIT 20
            images without objects: SELECT count(*) FROM images i WHERE NOT EXISTS (SELECT 1 FROM objects o WHERE o.image_id = i.id)
            the least certain predictions: SELECT object_id, score FROM predictions WHERE model = 'm1' ORDER BY score, object_id LIMIT 100
            confusions of a model: SELECT o.category_id, count(*) FROM predictions p JOIN objects o ON o.id = p.object_id WHERE p.model = 'm2' AND p.score > 0.9 AND p.category_id <> o.category_id GROUP BY 1
            images of one week with a category: SELECT i.file_name FROM images i WHERE i.captured BETWEEN DATE '2026-03-01' AND DATE '2026-03-07' AND i.id IN (SELECT image_id FROM objects WHERE category_id = 17)
            search by file name: SELECT id FROM images WHERE file_name LIKE '%/0004_1%'
            """;

    private DetectionQueries() {}

    /** Creates and fills the tables, and returns the queries by name. */
    static Map<String, String> load(Connection connection) throws SQLException {
        for (String sql : SCHEMA.lines().toList()) {
            TableCommands.execute(connection, sql);
        }
        SplittableRandom random = new SplittableRandom(1);
        TableCommands.copy(connection, "categories", CATEGORIES, id -> id + "\tcategory " + id + "\tgroup " + id % 12);
        TableCommands.copy(connection, "images", IMAGES,
                id -> String.format(Locale.ROOT, "%d\tcamera%d/%06d.jpg\t%d\t%d\t%s\t%s", id, id % 30, id,
                        320 + random.nextInt(320), 240 + random.nextInt(240), id % 20 == 0 ? "val" : "train",
                        LocalDate.of(2026, 1, 1).plusDays(random.nextInt(365))));
        TableCommands.copy(connection, "objects", OBJECTS,
                id -> id + "\t" + random.nextInt(1 + random.nextInt(IMAGES)) + "\t"
                        + random.nextInt(1 + random.nextInt(CATEGORIES)) + "\t" + random.nextInt(30_000) / 100.0 + "\t"
                        + random.nextInt(30_000) / 100.0 + "\t" + (random.nextInt(100) == 0) + "\tannotator"
                        + id / 500 % 40);
        TableCommands.copy(connection, "predictions", PREDICTIONS, id -> "m" + id / (PREDICTIONS / 3) + "\t"
                + id % (PREDICTIONS / 3) * 4 + "\t" + random.nextInt(CATEGORIES) + "\t" + random.nextDouble());
        TableCommands.execute(connection, "CREATE INDEX ON objects (image_id)");
        TableCommands.execute(connection, "CREATE INDEX ON objects (category_id)");
        Map<String, String> queries = new LinkedHashMap<>();
        QUERIES.lines().forEach(
                line -> queries.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 2)));
        return queries;
    }
}
