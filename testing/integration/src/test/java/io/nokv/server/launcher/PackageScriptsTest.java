package io.nokv.server.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts of the packages in a scratch root. The programs that would change the system only record their arguments. */
@Tag(Tier.SYSTEM)
class PackageScriptsTest {
    private static final Path PACKAGE = SourceTree.resolve("build-tools/package");

    @TempDir
    private Path root;

    @BeforeEach
    void createRoot() throws IOException {
        for (String directory : List.of("usr/bin", "etc/nokv", "etc/systemd/system/multi-user.target.wants",
                "run/systemd/system", "var/lib/nokv", "var/tmp")) {
            Files.createDirectories(root.resolve(directory));
        }
        for (String program : List.of("getent", "adduser", "install", "systemctl", "deb-systemd-helper",
                "deb-systemd-invoke", "nokv")) {
            assertTrue(Files.writeString(root.resolve("usr/bin/" + program),
                    "#!/bin/sh\necho " + program + " \"$@\" >>" + root.resolve("calls") + "\n").toFile()
                    .setExecutable(true));
        }
    }

    /** Returns the calls that a script has made. */
    private String run(String script, String arguments) throws Exception {
        Files.writeString(root.resolve("calls"), "");
        Programs.Ended ended = Programs.run(Map.of("PATH", root.resolve("usr/bin") + ":/usr/bin:/bin"), "sh", "-ec",
                "set -- " + arguments + "\n" + script.replaceAll("/(etc|var|usr|run)/", root + "/$1/"));
        assertEquals(0, ended.code(), ended.out());
        return Files.readString(root.resolve("calls"));
    }

    private String debian(String script, String arguments) throws Exception {
        return run(Files.readString(PACKAGE.resolve("debian/" + script)), arguments);
    }

    @Test
    void aReinstallationStartsTheEnabledFollowersButAnUpgradeLeavesThemStopped() throws Exception {
        String start = "start nokv-follow@projects.service";
        Files.createSymbolicLink(
                root.resolve("etc/systemd/system/multi-user.target.wants/nokv-follow@projects.service"),
                root.resolve("unit"));
        debian("prerm", "remove");
        debian("postrm", "remove");
        assertTrue(debian("postinst", "configure 0.7.0").contains(start));
        debian("prerm", "upgrade");
        assertFalse(debian("postinst", "configure 0.7.0").contains(start));
    }

    @Test
    void anUpgradeKeepsTheConfigurationAndAPurgeKeepsTheData() throws Exception {
        assertTrue(debian("postinst", "configure").contains("nokv.json"));
        Files.createFile(root.resolve("etc/nokv/nokv.json"));
        Path data = Files.createFile(root.resolve("var/lib/nokv/nokv.format"));
        assertFalse(debian("postinst", "configure 0.6.0").contains("nokv.json"));
        debian("prerm", "remove");
        debian("postrm", "purge");
        assertEquals(List.of(), List.of(root.resolve("etc/nokv").toFile().list()));
        assertTrue(Files.exists(data));
    }

    @Test
    void theImageCreatesADatabaseBelowItsVolumeAndOpensAnEarlierOneAtTheRoot() throws Exception {
        String dockerfile = Files.readString(PACKAGE.resolve("image/Dockerfile"));
        String script = dockerfile.substring(dockerfile.indexOf("#!/bin/sh"), dockerfile.indexOf("\nEND\n"))
                .replace("/opt/nokv-@VERSION@/bin/", "");
        Path volume = root.resolve("var/lib/nokv");
        String arguments = "backup " + volume + " --data " + volume;
        assertEquals("nokv " + arguments + "/data\n", run(script, arguments));
        Files.createFile(volume.resolve("nokv.format"));
        assertEquals("nokv " + arguments + "\n", run(script, arguments));
    }

    @Test
    void theFirstContainerFoundsOnlyOneCluster() throws Exception {
        String compose = Files.readString(PACKAGE.resolve("image/compose-cluster.yaml"));
        String script = compose.substring(compose.indexOf("- |\n") + 4, compose.indexOf("- nokv\n")).replace("$$", "$");
        assertEquals("nokv server\n", run(script, "server"));
        assertEquals("nokv server --join node2:7300,node3:7300\n", run(script, "server"));
        assertEquals("nokv fsck\n", run(script, "fsck"));
    }
}
