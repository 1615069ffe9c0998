package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code nokv migrate}, with every step taken twice. */
@Tag(Tier.CLUSTER)
class MigrateTest {
    @TempDir
    private Path directory;

    private static String step(int code, String... arguments) {
        CapturedRun first = CapturedRun.of(arguments).expect(code);
        assertEquals(first.out(), CapturedRun.of(arguments).expect(code).out());
        return first.out();
    }

    @Test
    void oneServerBecomesACluster() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        DataDirectoryRecipe.unpack("nokv-2", data);
        String at = data.toString();
        try (HeldPorts ports = new HeldPorts(2);
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String first = "127.0.0.1:" + ports.get(0);
            String second = "127.0.0.1:" + ports.get(1);
            assertTrue(step(ExitCode.FAILED, "migrate", "plan", "127.0.0.1:" + taken.getLocalPort(), "--data", at)
                    .contains("it cannot listen for other nodes"));
            assertTrue(
                    step(ExitCode.OK, "migrate", "plan", first, "--data", at).contains("nokv migrate init " + first));
            assertTrue(step(ExitCode.OK, "migrate", "status", "--data", at).contains("alone"));
            step(ExitCode.OK, "migrate", "init", first, "--data", at);
            assertTrue(step(ExitCode.UNAVAILABLE, "migrate", "status", "--data", at).contains("stopped"));

            NokvConfig config = LocalServer.config();
            try (ClusterNode one = ClusterNode.start(data, config)) {
                one.awaitLeadership();
                assertTrue(step(ExitCode.OK, "migrate", "status", "--data", at).contains("growing"));
                String[] expand = {"migrate", "expand", second, "--addr", first, "--wait", "0", "--json"};
                assertTrue(step(ExitCode.UNAVAILABLE, expand).contains("\"node\":2"));
                ClusterSection joining = new ClusterSection(null, null, second, List.of(first));
                try (ClusterNode two = ClusterNode.start(directory.resolve("second"), config.withCluster(joining))) {
                    expand[expand.length - 2] = "60";
                    assertEquals("[{\"node\":2,\"address\":\"" + second + "\",\"role\":\"follower\"}]",
                            step(ExitCode.OK, expand).strip());
                    DataDirectoryRecipe.checkNamespace("jdbc:nokv://" + two.jdbcAddress());
                    assertTrue(
                            step(ExitCode.OK, "migrate", "transfer-leader", "2", "--addr", second).contains("leader"));
                    step(ExitCode.OK, "migrate", "transfer-leader", "1", "--addr", second);
                    step(ExitCode.OK, "migrate", "remove-peer", "2", "--addr", first);
                    step(ExitCode.FAILED, "migrate", "remove-peer", "9", "--addr", first);
                    step(ExitCode.FAILED, "migrate", "transfer-leader", "2", "--addr", first);
                }
            }
        }
    }
}
