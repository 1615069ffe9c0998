package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server has three ports. Who takes the wrong one is told where the right one usually is. */
@Tag(Tier.INTEGRATION)
class WrongPortTest {
    @TempDir
    Path directory;

    @Test
    @Tag(Tier.SYSTEM)
    void theMessageNamesThePortThatWasMeant() throws Exception {
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            List<String> addresses = List.of(server.jdbcAddress(), server.grpcAddress(), server.httpAddress());
            for (int right = 0; right < addresses.size(); right++) {
                for (String at : addresses) {
                    String[] command = switch (right) {
                        case 0 -> new String[]{"sql", "jdbc:nokv://" + at + "/default", "-e", "SELECT 1"};
                        case 1 -> new String[]{"mount", "list", "--addr", at};
                        default -> new String[]{"stats", "--http", at};
                    };
                    CapturedRun run = CapturedRun.of(command);
                    if (at.equals(addresses.get(right))) {
                        run.expect(ExitCode.OK);
                        continue;
                    }
                    String usual = List.of("JDBC port is 8765", "gRPC port is 8090", "HTTP port is 9101").get(right);
                    assertTrue(run.code() != ExitCode.OK && run.err().contains(at) && run.err().contains(usual)
                            && run.err().lines().count() == 1, String.join(" ", command) + ": " + run);
                }
            }
        }
    }

    @Test
    void aHostThatCannotBeIsNamed() {
        for (String[] command : new String[][]{{"sql", "jdbc:nokv://no..host/default", "-e", "SELECT 1"},
                {"mount", "list", "--addr", "no..host:8090"}, {"stats", "--http", "no..host:9101"}}) {
            CapturedRun run = CapturedRun.of(command);
            assertTrue(run.code() != ExitCode.OK && run.err().contains("no..host") && run.err().lines().count() == 1,
                    run.toString());
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void ofSeveralServersEachIsNamedWithItsReason() throws Exception {
        try (Socket one = new Socket(); Socket two = new Socket()) { // which hold their ports and do not listen
            one.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            two.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String said = CapturedRun.of("sql", "jdbc:nokv://127.0.0.1:" + one.getLocalPort() + ",127.0.0.1:"
                    + two.getLocalPort() + "/default", "-e", "SELECT 1").expect(ExitCode.UNAVAILABLE).err();
            assertTrue(said.contains("127.0.0.1:" + one.getLocalPort() + ": Connection refused; 127.0.0.1:"), said);
        }
    }
}
