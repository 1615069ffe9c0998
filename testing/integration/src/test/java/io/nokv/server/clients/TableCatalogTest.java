package io.nokv.server.clients;

import static io.nokv.server.clients.ClientServer.columns;
import static io.nokv.server.clients.ClientServer.execute;
import static io.nokv.server.clients.ClientServer.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Permanent tables in JDBC's metadata, information_schema and pg_catalog. The user ada owns the table, and bob has no privilege on it at first. */
@Tag(Tier.SYSTEM)
class TableCatalogTest {
    @RegisterExtension
    static final ClientServer SERVER = new ClientServer();

    private Connection ada;
    private Connection bob;

    @BeforeEach
    void createTable() throws SQLException {
        ada = SERVER.connect("ada");
        bob = SERVER.connect("bob");
        execute(ada,
                """
                        CREATE TABLE "Boxes" (id bigint GENERATED ALWAYS AS IDENTITY (START 5), "Image" text, label varchar(20) DEFAULT 'none',
                            width numeric(6, 2) NOT NULL, PRIMARY KEY ("Image", id), CONSTRAINT one_label UNIQUE (label),
                            CONSTRAINT wide CHECK (width > 0))""",
                "CREATE INDEX by_width ON \"Boxes\" (width DESC, label)",
                "COMMENT ON TABLE \"Boxes\" IS 'Bounding boxes'", "COMMENT ON COLUMN \"Boxes\".width IS 'In pixels'");
    }

    @AfterEach
    void dropTable() throws SQLException {
        try (Connection _ = ada; Connection _ = bob) {
            execute(ada, "ROLLBACK", "DROP TABLE nokv.\"Boxes\"");
        }
    }

    private static String text(Connection connection, String query) throws SQLException {
        return String.join(", ", rows(connection, query));
    }

    private static String failure(Connection connection, String query) {
        return assertThrows(SQLException.class, () -> rows(connection, query)).getSQLState();
    }

    private static Connection connect(String user, boolean natively) throws SQLException {
        return natively ? SERVER.connectNatively(user) : SERVER.connect(user);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDriverDescribesTheTable(boolean natively) throws SQLException {
        execute(ada, "GRANT SELECT, UPDATE ON \"Boxes\" TO bob");
        try (Connection connection = connect("bob", natively)) {
            DatabaseMetaData metadata = connection.getMetaData();
            assertEquals(List.of("Boxes|TABLE|Bounding boxes"),
                    columns(metadata.getTables(null, "%", "Box%", new String[]{"TABLE"}),
                            "TABLE_NAME", "TABLE_TYPE", "REMARKS"));
            assertEquals(List.of("id|-5|NO|null|YES", "Image|12|NO|null|NO", "label|12|YES|'none'|NO",
                    "width|2|NO|null|NO"),
                    columns(metadata.getColumns(null, null, "Boxes", "%"), "COLUMN_NAME", "DATA_TYPE", "IS_NULLABLE",
                            "COLUMN_DEF", "IS_AUTOINCREMENT"));
            assertEquals(List.of("6|2|In pixels"), columns(metadata.getColumns(null, null, "Boxes", "width"),
                    "COLUMN_SIZE", "DECIMAL_DIGITS", "REMARKS"));
            assertEquals(List.of("Image|1|Boxes_pkey", "id|2|Boxes_pkey"),
                    columns(metadata.getPrimaryKeys(null, null, "Boxes"), "COLUMN_NAME", "KEY_SEQ", "PK_NAME"));
            List<String> indexes = List.of("Boxes_pkey|Image|A", "Boxes_pkey|id|A", "one_label|label|A",
                    "by_width|width|D", "by_width|label|A");
            for (boolean unique : List.of(false, true)) {
                assertEquals(indexes.subList(0, unique ? 3 : 5),
                        columns(metadata.getIndexInfo(null, null, "Boxes", unique, true), "INDEX_NAME", "COLUMN_NAME",
                                "ASC_OR_DESC"));
            }
            assertEquals(List.of("bob|SELECT|NO", "bob|UPDATE|NO"),
                    columns(metadata.getTablePrivileges(null, null, "Boxes"), "GRANTEE", "PRIVILEGE", "IS_GRANTABLE")
                            .stream().filter(grant -> grant.startsWith("bob")).toList());
            // pgJDBC lists only the owner for a column that has no grants of its own.
            assertTrue(!natively
                    || columns(metadata.getColumnPrivileges(null, null, "Boxes", "lab%"), "COLUMN_NAME", "GRANTEE",
                            "PRIVILEGE").contains("label|bob|UPDATE"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyItsOwnTransactionSeesUncommittedDdl(boolean natively) throws SQLException {
        try (Connection connection = connect("ada", natively)) {
            connection.setAutoCommit(false);
            execute(connection, "CREATE TABLE drafted (k int)", "ALTER TABLE \"Boxes\" DROP label");
            DatabaseMetaData metadata = connection.getMetaData();
            assertEquals(List.of("k"), columns(metadata.getColumns(null, null, "drafted", "%"), "COLUMN_NAME"));
            assertEquals(List.of("id", "Image", "width"),
                    columns(metadata.getColumns(null, null, "Boxes", "%"), "COLUMN_NAME"));
            assertEquals("k|integer|null|YES", text(connection, "DESCRIBE drafted"));
            assertTrue(rows(connection, "SHOW TABLES").containsAll(List.of("Boxes", "drafted", "files")));
            assertFalse(rows(ada, "SHOW TABLES").contains("drafted"));
            assertEquals(4, rows(ada, "DESCRIBE \"Boxes\"").size());
            connection.rollback();
            assertEquals(List.of(), columns(metadata.getTables(null, null, "drafted", null)));
        }
    }

    @Test
    void aTableIsHiddenWithoutAPrivilege() throws SQLException {
        String oid = text(ada, "SELECT '\"Boxes\"'::regclass::oid");
        String traces = """
                SELECT (SELECT count(*) FROM pg_class WHERE relname IN ('Boxes', 'by_width')),
                    (SELECT count(*) FROM pg_attribute WHERE attrelid = OID), (SELECT count(*) FROM pg_attrdef WHERE adrelid = OID),
                    (SELECT count(*) FROM pg_constraint WHERE conrelid = OID), (SELECT count(*) FROM pg_sequence),
                    (SELECT count(*) FROM information_schema.check_constraints), obj_description(OID), to_regclass('by_width')"""
                .replace("OID", oid);
        assertEquals("0|0|0|0|0|0|null|null", text(bob, traces));
        assertEquals("42P01", failure(bob, "DESCRIBE \"Boxes\""));
        assertEquals("42P01", failure(bob, "SELECT has_table_privilege('\"Boxes\"', 'SELECT')"));
        try (Connection natively = SERVER.connectNatively("bob")) {
            assertEquals(List.of(), columns(natively.getMetaData().getColumns(null, null, "Boxes", "%")));
        }

        execute(ada, "GRANT INSERT ON \"Boxes\" TO bob");
        assertEquals("2|4|1|3|1|1|Bounding boxes|by_width", text(bob, traces));
        // The user cannot see the owner, and cannot learn the size of rows that the user may not read.
        assertEquals("nokv|null", text(bob,
                "SELECT tableowner, pg_table_size('\"Boxes\"') FROM pg_tables WHERE tablename = 'Boxes'"));
    }

    @Test
    void privilegesFollowTheOwnerAndTheGrants() throws SQLException {
        String acl = "SELECT pg_get_userbyid(relowner), relacl FROM pg_class WHERE relname = 'Boxes'";
        String held = "SELECT has_table_privilege(r, '\"Boxes\"', 'SELECT'), has_table_privilege(r, '\"Boxes\"', 'DELETE'),"
                + " has_table_privilege(r, '\"Boxes\"', 'TRUNCATE WITH GRANT OPTION') FROM unnest(ARRAY['ada', 'bob']) r";
        try (Connection root = SERVER.connect("root")) {
            assertEquals("ada|null", text(root, acl));
            assertEquals("t|t|t, f|f|f", text(root, held));
            execute(root, "CREATE ROLE reviewers", "GRANT reviewers TO bob", "GRANT SELECT ON \"Boxes\" TO reviewers");
            try {
                assertEquals("ada|{ada=arwdDx/ada,reviewers=r/ada}", text(root, acl));
                assertEquals("t|t|t, t|f|f", text(root, held));
                assertEquals("t|f", text(bob,
                        "SELECT has_table_privilege('\"Boxes\"', 'SELECT'), has_table_privilege('\"Boxes\"', 'INSERT')"));
            } finally {
                execute(root, "REVOKE ALL ON \"Boxes\" FROM reviewers", "DROP ROLE reviewers");
            }
        }
    }

    @Test
    void theCatalogsHaveConstraintsAndSequences() throws SQLException {
        assertEquals("Boxes_pkey|PRIMARY KEY (\"Image\", id), one_label|UNIQUE (label), wide|CHECK ((width > 0))", text(
                ada,
                "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'public.\"Boxes\"'::regclass ORDER BY 1"));
        assertEquals("PRIMARY KEY|Image|1, PRIMARY KEY|id|2, UNIQUE|label|1, CHECK|null|null", text(ada, """
                SELECT constraint_type, column_name, ordinal_position FROM information_schema.table_constraints c
                LEFT JOIN information_schema.key_column_usage USING (constraint_name) WHERE c.table_name = 'Boxes'
                ORDER BY constraint_name, 3"""));
        assertEquals("id|ALWAYS|5", text(ada, "SELECT column_name, identity_generation, identity_start"
                + " FROM information_schema.columns WHERE is_identity = 'YES'"));
        assertEquals("5", text(ada,
                "SELECT seqstart FROM pg_sequence WHERE seqrelid = pg_get_serial_sequence('\"Boxes\"', 'id')::regclass"));
    }

    @Test
    void sizesCountTheRowsAndTheIndexes() throws SQLException {
        String sizes = "SELECT pg_table_size(t) > 0, pg_indexes_size(t) = pg_relation_size('by_width') + pg_relation_size('one_label'),"
                + " pg_total_relation_size(t) > pg_table_size(t) FROM (VALUES ('\"Boxes\"'::regclass)) v (t)";
        assertEquals("f|t|f", text(ada, sizes));
        execute(ada, "INSERT INTO \"Boxes\" (\"Image\", width) VALUES ('/data/a', 1)");
        assertEquals("t|t|t", text(ada, sizes));
    }

    @Test
    void aTemporaryTableHidesThePermanentOne() throws SQLException {
        execute(ada, "CREATE TEMP TABLE boxes (other int)");
        assertEquals("other|integer|null|YES", text(ada, "DESCRIBE \"Boxes\""));
        assertEquals("public.\"Boxes\"|f, boxes|t", text(ada,
                "SELECT oid::regclass, pg_table_is_visible(oid) FROM pg_class WHERE relname ILIKE 'boxes' ORDER BY relpersistence"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDriverDescribesForeignKeys(boolean natively) throws SQLException {
        try (Connection connection = connect("ada", natively)) {
            connection.setAutoCommit(false);
            execute(connection,
                    "CREATE TABLE notes (box int, image text, CONSTRAINT noted FOREIGN KEY (box, image) REFERENCES \"Boxes\" (id, \"Image\") ON DELETE CASCADE DEFERRABLE)");
            DatabaseMetaData metadata = connection.getMetaData();
            for (ResultSet keys : List.of(metadata.getImportedKeys(null, null, "notes"),
                    metadata.getExportedKeys(null, null, "Boxes"),
                    metadata.getCrossReference(null, "public", "Boxes", null, "public", "notes"))) {
                assertEquals(
                        List.of("Boxes|id|notes|box|1|3|0|noted|Boxes_pkey|6",
                                "Boxes|Image|notes|image|2|3|0|noted|Boxes_pkey|6"),
                        columns(keys, "PKTABLE_NAME", "PKCOLUMN_NAME", "FKTABLE_NAME", "FKCOLUMN_NAME", "KEY_SEQ",
                                "UPDATE_RULE", "DELETE_RULE", "FK_NAME", "PK_NAME", "DEFERRABILITY"));
            }
            assertEquals(List.of(), columns(metadata.getExportedKeys(null, null, "notes")));
            assertEquals("box|2, image|1", text(connection,
                    "SELECT column_name, position_in_unique_constraint FROM information_schema.key_column_usage WHERE constraint_name = 'noted' ORDER BY ordinal_position"));
            connection.rollback();
        }
    }

    @Test
    void copyChecksReferencesAtItsEndAndErrorsNameTheConstraint() throws SQLException, IOException {
        execute(ada, "BEGIN",
                "CREATE TABLE chain (id int PRIMARY KEY CHECK (id > 0), next int REFERENCES chain, label text REFERENCES \"Boxes\" (label))",
                "SAVEPOINT empty");
        CopyManager copies = ada.unwrap(PGConnection.class).getCopyAPI();
        String rows = IntStream.range(1, 700).mapToObj(id -> id + "," + (id + 1) + ",\n").collect(Collectors.joining());
        String copy = "COPY chain FROM STDIN (FORMAT csv)";
        assertEquals(700, copies.copyIn(copy, new StringReader(rows + "700,1,\n")));
        for (List<String> last : List.of(List.of("700,701,", "chain_next_fkey"), List.of("700,1,x", "chain_label_fkey"),
                List.of("1,1,", "chain_pkey"), List.of("0,1,", "chain_id_check"))) {
            execute(ada, "ROLLBACK TO empty");
            ServerErrorMessage error = assertThrows(PSQLException.class,
                    () -> copies.copyIn(copy, new StringReader(rows + last.getFirst() + "\n"))).getServerErrorMessage();
            assertEquals(List.of("chain", last.getLast()), List.of(error.getTable(), error.getConstraint()));
        }
    }
}
