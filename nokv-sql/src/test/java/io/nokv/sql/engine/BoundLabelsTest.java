package io.nokv.sql.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A label in a view names the same rows for every reader. */
final class BoundLabelsTest extends DefinitionFixture {
    @BeforeEach
    void createDatasets() {
        execute("INSERT INTO files (path) VALUES ('/vision/train/a'), ('/speech/b')", "CREATE TABLE ann (label text)",
                "INSERT INTO ann VALUES ('cat')", "CREATE USER root SUPERUSER", "CREATE USER ada", "CREATE USER ben",
                "GRANT SELECT ON DIRECTORY '/vision/train' TO ada", "GRANT SELECT ON DIRECTORY '/speech' TO ben",
                "GRANT SELECT ON ann TO PUBLIC");
    }

    private void label(String directory, String label, boolean isFixed) {
        rows("SELECT * FROM SNAPSHOT_SUBTREE('" + directory + "', label => '" + label + "', fixed => " + isFixed + ")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'v1'", "'/vision/train@v1'", "VERSION_OF('v1')"})
    void aViewKeepsItsFixedSnapshot(String version) {
        label("/vision", "v1", true);
        execute("CREATE VIEW v AS SELECT label FROM ann FOR VERSION AS OF " + version, "GRANT SELECT ON v TO PUBLIC",
                "UPDATE ann SET label = 'dog'");
        label("/speech", "v1", true);
        check("cat", "TABLE v");
        login("ada");
        check("cat", "TABLE v");
        login("ben");
        fails("NSSNF", "TABLE v");
        login("root");
        rows("SELECT r.* FROM nokv.snapshots s, LATERAL RETIRE_SNAPSHOT(s.mount, s.root_inode, s.read_version, force => TRUE) r"
                + " WHERE s.path = '/vision'");
        fails("NSSNF", "TABLE v");
        label("/", "other", false);
        label("/vision", "v1", false);
        fails("NSSNF", "TABLE v");
    }

    @Test
    void aLabelThatMovesStaysWithItsDirectory() {
        label("/vision", "latest", false);
        execute("CREATE VIEW v AS SELECT label FROM ann FOR VERSION AS OF 'latest'", "UPDATE ann SET label = 'dog'",
                "UPDATE files SET path = '/images' WHERE path = '/vision'");
        label("/images", "latest", false);
        execute("UPDATE ann SET label = 'eel'", "INSERT INTO files (path) VALUES ('/vision/c')");
        label("/vision", "latest", false);
        check("dog", "TABLE v");
    }

    @Test
    void aLabelOfTheRootServesAUserOfOneDirectory() {
        label("/", "v1", true);
        execute("CREATE VIEW v AS SELECT label FROM ann FOR VERSION AS OF 'v1'", "GRANT SELECT ON v TO PUBLIC");
        login("ada");
        check("cat", "TABLE v");
    }
}
