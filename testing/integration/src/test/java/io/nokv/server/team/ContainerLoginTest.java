package io.nokv.server.team;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.server.process.ClassArchive;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.TestBed;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code compose.yaml} on a host that stands for the container. */
@Tag(Tier.SYSTEM)
final class ContainerLoginTest {
    @Test
    void thePublishedPortsNeedALogin(@TempDir Path directory) throws Exception {
        String compose = Files.readString(SourceTree.resolve("build-tools/package/image/compose.yaml"));
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Host container = bed.add("container");
            Host outside = bed.add("outside");
            container.runAsRoot("install -d -m 700 -o container -g container /etc/nokv /var/lib/nokv");
            container.run(compose.lines().dropWhile(line -> !line.endsWith("- |")).skip(1)
                    .takeWhile(line -> line.startsWith("        ")).reduce("", (all, line) -> all + line + "\n"));
            // The image maps the data directory in this way.
            container.start(compose.lines().filter(line -> line.contains("command: server")).findFirst().orElseThrow()
                    .replace("command:", "nokv").replace("/var/lib/nokv", "/var/lib/nokv/data")).readyLine();

            outside.runAsRoot("echo " + container.address() + " nokv >> /etc/hosts");
            assertNotEquals(0, outside.attempt("psql -w -h nokv -p 8432 -U admin -d default -c 'SELECT 1'").code());
            container.run("cp /etc/nokv/nokv-secrets/ca.crt .");
            container.copyTo(outside, "ca.crt");
            outside.export("PASSWORD", container.run("cat /etc/nokv/nokv-secrets/admin.password").strip());
            assertContains("default", outside.run(
                    "echo \"$PASSWORD\" | nokv login nokv://nokv --user admin --sslrootcert ca.crt; nokv mount list --url nokv://nokv"));
        }
    }
}
