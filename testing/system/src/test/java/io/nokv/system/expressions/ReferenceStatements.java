package io.nokv.system.expressions;

import io.nokv.system.expressions.TableStatements.Generated;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The generator of statements on tables that foreign keys connect. Each table has at most one, so no action reaches a row on two paths, and no result
 * depends on the order of the rows.
 */
final class ReferenceStatements implements RandomTablesTest.Generator {
    private static final List<String> NAMES = List.of("t1", "t2", "t3", "t4");
    private static final List<String> ACTIONS = List.of("NO ACTION", "NO ACTION", "RESTRICT", "CASCADE", "CASCADE",
            "SET NULL");

    private final Random random;
    private List<String> tables = List.of();

    ReferenceStatements(Random random) {
        this.random = random;
    }

    @Override
    public List<String> tableNames() {
        return NAMES;
    }

    @Override
    public void define(Map<String, List<String>> newTables, List<String> indexes,
            List<TableStatements.Constraint> constraints) {
        tables = newTables.keySet().stream().map(name -> name.replace("\"", "")).sorted().toList();
    }

    /** PostgreSQL rejects DDL while checks are pending, so a block has none. */
    @Override
    public Generated next(boolean inBlock) {
        String unused = NAMES.stream().filter(name -> !tables.contains(name)).findFirst().orElseThrow();
        String sql;
        if (tables.isEmpty() || (tables.size() < 3 && !inBlock)) {
            sql = "CREATE TABLE " + unused + " (id " + pick("int", "bigint") + " "
                    + pick("PRIMARY KEY", "PRIMARY KEY", "UNIQUE") + ", tag text, up int"
                    + pick("", "", " NOT NULL", " CONSTRAINT small CHECK (up < 4)")
                    + ", up_tag varchar(5), UNIQUE (tag, id)"
                    + (tables.isEmpty() ? "" : ", " + foreignKey()) + ")";
        } else if (random.nextInt(7) == 0) {
            sql = inBlock
                    ? "SET CONSTRAINTS " + pick("ALL", "ALL", "link") + pick(" DEFERRED", " DEFERRED", " IMMEDIATE")
                    : definition(table(), unused);
        } else {
            sql = change(table());
        }
        return new Generated(sql, false, false);
    }

    private String foreignKey() {
        return "CONSTRAINT link FOREIGN KEY "
                + pick("(up) REFERENCES %s (id)", "(up) REFERENCES %s (id)", "(up, up_tag) REFERENCES %s (id, tag)",
                        "(up_tag, up) REFERENCES %s (tag, id) MATCH FULL").formatted(table())
                + " ON DELETE " + pick(ACTIONS) + " ON UPDATE " + pick(ACTIONS)
                + pick("", " DEFERRABLE", " INITIALLY DEFERRED");
    }

    private String definition(String table, String unused) {
        String alter = "ALTER TABLE " + table;
        String behavior = pick("", "", " CASCADE");
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> alter + " DROP CONSTRAINT IF EXISTS link, ADD " + foreignKey();
            case 4, 5 -> "CREATE INDEX ON " + table + pick(" (up)", " (up DESC, id)", " (up_tag, up)");
            case 6 -> alter + " RENAME TO " + unused;
            case 7, 8 -> alter + " ALTER "
                    + pick("id TYPE bigint", "up TYPE bigint", "id TYPE int USING 4 - id", "up TYPE int USING up / 2");
            case 9 -> alter + " DROP CONSTRAINT " + table + "_tag_id_key" + behavior;
            case 10 -> "TRUNCATE " + table + ", " + table() + behavior;
            default -> "DROP TABLE " + table + behavior;
        };
    }

    private String change(String table) {
        String where = " WHERE id = " + key();
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> "INSERT INTO " + table + " VALUES " + row() + ", " + row() + " ON CONFLICT DO NOTHING";
            case 3, 4, 5 -> "INSERT INTO " + table + " VALUES " + row()
                    + " ON CONFLICT (id) DO UPDATE SET up = excluded.up, tag = excluded.tag";
            case 6, 7 ->
                "INSERT INTO " + table + " SELECT id, tag, id, tag FROM " + table() + " ON CONFLICT DO NOTHING";
            case 8, 9 -> "UPDATE " + table + " SET " + pick("id = " + key(), "id = " + key(), "tag = " + tag()) + where
                    + " RETURNING *";
            case 10 -> "UPDATE " + table + " SET up = " + key() + pick("", where);
            case 11, 12 -> "DELETE FROM " + table + pick(where, where, " WHERE id > " + key());
            case 13 -> "MERGE INTO " + table + " USING (VALUES (" + key()
                    + ")) AS given (wanted) ON id = wanted WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (wanted, 'a', wanted, 'a')";
            default -> "TABLE " + table;
        };
    }

    private String row() {
        return "(" + key() + ", " + tag() + ", " + (random.nextInt(6) == 0 ? "NULL" : key()) + ", " + tag() + ")";
    }

    private String key() {
        return Integer.toString(random.nextInt(5));
    }

    private String tag() {
        return pick("'a'", "'a'", "'a'", "'a'", "'b'", "NULL");
    }

    private String table() {
        return pick(tables);
    }

    private String pick(String... choices) {
        return pick(List.of(choices));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
