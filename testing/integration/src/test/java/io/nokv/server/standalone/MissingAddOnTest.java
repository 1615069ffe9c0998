package io.nokv.server.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.server.config.AvaticaSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server without the Avatica add-on, which this module does not have either. */
@Tag(Tier.SYSTEM)
class MissingAddOnTest {
    @Test
    void aConfiguredListenerNeedsTheAddOn(@TempDir Path directory) {
        NokvConfig config = LocalServer.config();
        NokvException e = assertThrows(NokvException.class, () -> LocalServer.start(directory.resolve("data"),
                config.withAvatica(new AvaticaSection(0, null, null))));
        assertTrue(e.toString().contains("the Avatica add-on is not installed"), e.toString());
        try (LocalServer server = LocalServer.start(directory.resolve("data"), config)) {
            assertEquals("", server.avaticaAddress());
        }
    }
}
