package io.nokv.server.cli.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativePathTest {
    @Test
    void aLogicalPathStartsAtTheDirectoryOfTheShellOnlyIfThatIsCurrent(@TempDir Path directory) throws IOException {
        String real = Files.createDirectory(directory.resolve("volume")).toString();
        String link = Files.createSymbolicLink(directory.resolve("data"), Path.of(real)).toString();
        assertEquals(link + "/team", NativePath.logical("team", link, real));
        assertEquals("/team", NativePath.logical("/team", link, real));
        for (String stale : new String[]{null, ".", directory.toString(), link + "/missing"}) {
            assertEquals(real + "/team", NativePath.logical("team", stale, real));
        }
    }
}
