package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that is taken on a machine without the blob store. */
@Tag(Tier.SYSTEM)
final class RemoteBackupTest {
    @Test
    void includesTheBlobsAndIsNotReplacedByOneWithout(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host server = bed.add("db");
            Host laptop = bed.add("laptop");
            server.start("nokv server --data data --insecure --listen 0.0.0.0").readyLine();
            String url = " --url nokv://" + server.address();
            laptop.run("mkdir files; seq 900000 > files/large; seq 9000 > files/small");
            laptop.run("nokv push files /files --label v1" + url);
            laptop.run("nokv backup backups" + url);
            laptop.run("""
                    nokv restore backups --data first
                    nokv pull /files copy --data first
                    cmp files/large copy/large
                    cmp files/small copy/small
                    """);

            laptop.run("nokv backup backups --no-blobs" + url);
            Host.Result ambiguous = laptop.attempt("nokv restore backups --data second");
            assertNotEquals(0, ambiguous.code());
            assertContains("omits the blobs", ambiguous.err());

            server.run("find data-blobs -type f -size +8k -size -100k -delete");
            assertEquals(1, laptop.attempt("nokv backup incomplete" + url).code());
        }
    }
}
