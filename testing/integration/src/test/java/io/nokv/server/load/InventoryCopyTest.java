package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Tests for COPY with the files of an S3 Inventory. */
@Tag(Tier.SYSTEM)
class InventoryCopyTest {
    private static final String COPY = "COPY files FROM STDIN (FORMAT s3_inventory";

    private static InputStream gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    @Test
    void dataFilesLoadAndTheManifestIsRejectedWithInstructions(@TempDir Path directory) throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                Connection connection = DriverManager
                        .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default")) {
            CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
            SQLException rejected = assertThrows(SQLException.class, () -> copies.copyIn(COPY + ")",
                    new StringReader("{\"sourceBucket\": \"b\", \"fileFormat\": \"CSV\", \"files\": []}")));
            assertTrue(rejected.toString().contains("COLUMNS 'Bucket, Key, Size'"), rejected.toString());

            copies.copyIn(COPY + ", COLUMNS 'Bucket, Key, Size, LastModifiedDate, ETag')", gzip("""
                    "b","d/a+b%2B%C3%A9","1","2026-01-01T00:00:00.000Z","e1"
                    "b","d%2Fc","2","2026-01-01T00:00:00.000Z","e2"
                    """));
            // The first row is data even if it resembles a header.
            copies.copyIn("COPY files (bucket, key, size) FROM STDIN (FORMAT s3_inventory)", gzip("""
                    "bucket","key","3"
                    "b","d/e%20f","4"
                    """));
            // Keys in Parquet files are not URL-encoded.
            Path parquet = directory.resolve("part.parquet");
            CapturedRun.of("sql", "jdbc:nokv://" + server.jdbcAddress() + "/default", "-o", parquet.toString(), "-e",
                    "SELECT 'b' AS bucket, 'd/g+h%20' AS \"key\", 5 AS size").expect(0);
            copies.copyIn(COPY + ")", new ByteArrayInputStream(Files.readAllBytes(parquet)));

            StringWriter loaded = new StringWriter();
            copies.copyOut("COPY (SELECT path FROM files WHERE size > 0 ORDER BY size) TO STDOUT", loaded);
            assertEquals("/d/a b+é\n/d/c\n/key\n/d/e f\n/d/g+h%20\n", loaded.toString());
        }
    }
}
