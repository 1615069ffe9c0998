package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide as a colleague who has no program but Python. Its example address is replaced by a loopback one. */
@Tag(Tier.SYSTEM)
class PythonVersionsGuideTest {
    @Test
    void aColleagueWithoutJavaLogsInTrainsAndPublishes(@TempDir Path top) throws Exception {
        String python = Programs.run(Map.of(), Programs.python("grpc, google.protobuf, fsspec"), "-c",
                "import sys; print(sys.executable)").out().strip();
        UserShell owner = UserShell.at(Files.createDirectory(top.resolve("owner"))).cd("project");
        owner.ok("init");
        owner.ok("secure --host localhost");
        int http = HeldPorts.reserve();
        owner = owner.with("NOKV_HTTP_PORT", Integer.toString(http));
        try (LocalServer server = LocalServer.start(owner.file("nokv-data"),
                Project.read(owner.directory()).layers().config().withPorts("127.0.0.1", 0, 0, http)
                        .withPostgresPort(0))) {
            for (String file : List.of("cat/1.png", "cat/2.png", "dog/1.png")) {
                Files.writeString(owner.cd("images/" + file.substring(0, 3)).file(file.substring(4)), file.repeat(500));
            }
            owner.ok("track images /teams/vision/images --label v1");
            List<String> invitation = owner.ok("user invite ada --path /teams/vision").out().lines().skip(1).toList();
            UserShell ada = UserShell.at(Files.createDirectory(top.resolve("ada")))
                    .with("PATH", top.resolve("none").toString())
                    .with("HOME", top.resolve("ada").toString()).with("NOKV_CACHE_DIR", top.resolve("cache").toString())
                    .with("PYTHONPATH", SourceTree.resolve("clients/python/src").toString())
                    .with("PYTHONDONTWRITEBYTECODE", "1").cd("clone");
            Files.copy(owner.file("images.nokv"), ada.file("images.nokv"));
            String address = server.grpcAddress().replace("127.0.0.1", "localhost");
            Files.writeString(ada.file("nokv.project"), "url = nokv://" + address + "/default\n");
            Files.writeString(owner.file("images/exp.png"), "of another branch");
            owner.ok("push --label exp");

            List<Page.Block> blocks = Page.of("docs/guides/python-versions.md").blocks();
            String login = blocks.getFirst().text().strip().replace("python3", python)
                    .replace("db.example", address);
            ProcessBuilder shell = ada.with("PASSWORD", invitation.get(1).strip()).prepare(new ProcessBuilder());
            String wrong = "echo \"$PASSWORD\" | " + login.replace("FINGERPRINT", "0".repeat(64)) + " 2>&1 || true";
            UserShell.assertContains("no credentials were sent",
                    ChildProcess.run(shell.command("/bin/sh", "-c", wrong)));
            ChildProcess.run(shell.command("/bin/sh", "-c",
                    "echo \"$PASSWORD\" | " + login.replace("FINGERPRINT",
                            invitation.getFirst().replaceFirst(".*sha256:(\\w+).*", "$1"))));
            StringBuilder output = new StringBuilder();
            for (Page.Block block : blocks.subList(1, blocks.size())) {
                // An installed package registers its file system by itself.
                output.append(ChildProcess.run(ada.prepare(new ProcessBuilder(python, "-c", "import fsspec\n"
                        + "fsspec.register_implementation('nokv', 'nokv.filesystem.NokvFileSystem', clobber=True)\n"
                        + block.text()))));
            }
            assertEquals("/cat/1.png 4500\n/cat/2.png 4500\n/dog/1.png 4500\ntraining on 3 samples\n",
                    output.toString());
            assertEquals("ada", ada.sql("SELECT current_user"));
            assertEquals("1.png 2.png", owner.sql(
                    "SELECT string_agg(name, ' ' ORDER BY name) FROM files FOR VERSION AS OF 'cleaned' WHERE name LIKE '%.png'"));
            Files.writeString(owner.file("images.nokv"), Files.readString(ada.file("images.nokv")));
            owner.ok("pull");
            assertTrue(Files.exists(owner.file("images/dog/2.png")));
        }
    }
}
