package io.nokv.server.supervisor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.proto.fsmeta.v1.Fingerprint;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class DatabaseFingerprintTest {
    @Test
    void differsBetweenDatabasesAndSurvivesANewMount(@TempDir Path top) {
        try (LocalServer one = LocalServer.start(top.resolve("one"));
                LocalServer other = LocalServer.start(top.resolve("other"))) {
            Fingerprint before = new DatabaseFingerprint(one.database()).get().join();
            one.database().namespace().registerMount("added");
            assertEquals(before, new DatabaseFingerprint(one.database()).get().join());
            assertNotEquals(before, new DatabaseFingerprint(other.database()).get().join());
        }
    }
}
