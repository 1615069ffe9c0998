package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the server with the configuration and the directories of a new Debian installation. */
@Tag(Tier.SYSTEM)
final class PackagedServerTest {
    private static final Path PACKAGE = SourceTree.resolve("build-tools/package");

    @Test
    void anotherAccountFindsTheServiceAndPushes(@TempDir Path directory) throws Exception {
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host host = bed.add("ada");
            Files.copy(PACKAGE.resolve("nokv.json"), host.home().resolve("packaged.json"));
            host.runAsRoot(
                    """
                            getent passwd nokv || { echo nokv:x:60999:60999::/var/lib/nokv:/bin/false >> /etc/passwd; echo nokv:x:60999: >> /etc/group; }
                            echo nokv-users:x:60998: >> /etc/group
                            install -D -m 644 packaged.json /etc/nokv/nokv.json
                            """
                            + Files.readAllLines(PACKAGE.resolve("debian/postinst")).stream()
                                    .filter(line -> line.contains("install -d ")).collect(Collectors.joining("\n")));
            assertContains("not running", host.attempt("nokv status").out());
            String environment = Files.readAllLines(PACKAGE.resolve("debian/nokv.service")).stream()
                    .filter(line -> line.startsWith("Environment=")).map(line -> line.replace("Environment=", ""))
                    .collect(Collectors.joining(" "));
            host.startAsRoot("cd /var/lib/nokv; " + environment
                    + " setpriv --reuid nokv --regid nokv --clear-groups nokv server --config /etc/nokv/nokv.json")
                    .readyLine();
            assertContains("group nokv-users", host.attempt("nokv mount list --addr 127.0.0.1:8090").err());
            host.runAsRoot("sed -i '/^nokv-users:/s/$/ada/' /etc/group");
            assertAll(() -> {
                for (String status : List.of("nokv status", "nokv status --config /etc/nokv/nokv.json")) {
                    assertContains("set NOKV_URL=nokv://127.0.0.1:8090", host.attempt(status).out());
                }
            }, () -> host.run("""
                    export NOKV_URL=nokv://127.0.0.1:8090
                    mkdir data
                    seq 100000 > data/large
                    nokv push data /data --label v1
                    nokv pull /data@v1 copy
                    cmp data/large copy/large
                    test ! -r /var/lib/nokv-blobs
                    """));
        }
    }
}
