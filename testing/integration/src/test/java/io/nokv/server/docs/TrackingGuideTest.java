package io.nokv.server.docs;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Tier;
import io.nokv.testing.team.Host;
import io.nokv.testing.team.Team;
import io.nokv.testing.team.TestBed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the dataset guide as two colleagues and a CI job, each on its own host. Only the placeholders are replaced. */
@Tag(Tier.SYSTEM)
final class TrackingGuideTest {
    private static final String GUIDE = "docs/guides/datasets.md";

    static List<Edition> editions() throws IOException, InterruptedException {
        return Edition.distinct(GUIDE);
    }

    @ParameterizedTest
    @MethodSource("editions")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @Tag(Tier.SLOW)
    void aBranchIsMergedAndAJobTrainsOnIt(Edition edition, @TempDir Path directory) throws Exception {
        Programs.require("git", "git", "--version");
        try (TestBed bed = new TestBed(directory, ClassArchive.nokv())) {
            Team team = Team.start(bed, 1);
            Host server = team.nodes().getFirst();
            Host job = bed.add("ci");
            server.start("git init -q --bare -b main vision; git daemon --verbose --export-all --enable=receive-pack"
                    + " --base-path=. --listen=" + server.address() + " 2>&1").awaitLine("[");
            List<String> invitation = team.administer("nokv user invite ci --path /shared").lines().toList();
            job.export("CI_PASSWORD", invitation.get(2).strip());
            String fingerprint = invitation.get(1).substring(invitation.get(1).lastIndexOf(' ') + 1);
            Map<String, Host> hosts = Map.of("# Ada", team.ada(), "# Ben", team.ben(), "# CI", job);
            for (Host host : hosts.values()) {
                host.run("git config --global user.name $USER; git config --global user.email $USER@localhost");
            }
            String output = "";
            String jobScript = "";
            for (Page.Block block : edition.page(GUIDE).blocks()) {
                switch (block.info()) {
                    case "sh" -> {
                        Host host = Objects.requireNonNull(hosts.get(block.text().lines().findFirst().orElseThrow()));
                        String script = block.text().replace("GIT_URL", "git://" + server.address() + "/vision")
                                .replace("FINGERPRINT", fingerprint);
                        output = host.run((Files.exists(host.home().resolve("vision")) ? "cd vision\n" : "") + script);
                        jobScript = host.equals(job) ? script : jobScript;
                    }
                    case "python" -> team.ada().run("cat >vision/train.py <<'END'\n" + block.text() + "END");
                    default -> assertTrue(output.endsWith(block.text()), "line " + block.line() + ": " + output);
                }
            }
            // The next job has only the cache of this one.
            String again = job.run("rm -rf vision .config\n" + jobScript);
            assertContains("; 0 bytes transferred\n{'day': 205, 'night': 25}", again);
            assertEquals("", team.ada().run("cd vision; git status --porcelain"));
            assertContains("name one in a directory that you may write",
                    team.ada().attempt("cd vision; mkdir more; nokv track more").err());
        }
    }
}
