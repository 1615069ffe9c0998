package io.nokv.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The errors with which the commands refuse to start. */
@Tag(Tier.SYSTEM)
class GatewayArgumentsTest {
    @TempDir
    Path directory;

    private static void fails(int code, String message, String... arguments) {
        String printed = CapturedRun.of(arguments).expect(code).err();
        assertTrue(printed.contains(message), printed);
    }

    @Test
    void aGatewayStartsOnlyWithUsableArguments() throws IOException {
        try (SecuredServer server = new SecuredServer(directory, MountStorage.NONE)) {
            String address = server.address();
            String keys = server.keyFile().toString();
            fails(2, "either --key-file", "s3", "--addr", address);
            fails(2, "either --key-file", "s3", "--addr", address, "--anonymous", "--key-file", keys);
            fails(2, "does not exist", "s3", "--addr", address, "--key-file", keys + ".missing");
            fails(2, "random bytes", "s3", "--addr", address, "--key-file", directory.resolve("password").toString());
            fails(2, "--insecure", "s3", "--addr", address, "--key-file", keys, "--listen", "0.0.0.0");
            fails(2, "together", "s3", "--addr", address, "--key-file", keys, "--tls-cert", keys);
            fails(2, "not a directory", "fuse", keys, "--addr", address);
            fails(2, "--name-cache", "fuse", directory.toString(), "--snapshot", "v1", "--name-cache", "1s", "--addr",
                    address);
            fails(2, "needs --cache-dir", "fuse", directory.toString(), "--cache-size", "1G", "--addr", address);
            fails(2, "inside the mount point", "fuse", directory.toString(), "--cache-dir",
                    directory.resolve("a/b").toString(), "--addr", address);
            fails(2, "BUCKET=PATH@SNAPSHOT", "s3", "--addr", address, "--anonymous", "--snapshot", "v1");
            fails(2, "repeats", "s3", "--addr", address, "--anonymous", "--snapshot", "one=/a@v1", "--snapshot",
                    "one=/b@v1");
            String authority = SecuredServer.TLS.resolve("ca.crt").toString();
            fails(1, "NOT_AUTHENTICATED", "s3", "--addr", address, "--key-file", keys, "--sslrootcert", authority);
            fails(1, "set-storage", Stream.concat(Stream.of("s3", "--addr", address, "--key-file", keys),
                    server.arguments("gateway").stream()).toArray(String[]::new));
        }
    }

    @Test
    void aPasswordNeedsNoTlsForSeveralLoopbackAddresses() {
        try (LocalServer server = LocalServer.start(directory.resolve("data"));
                NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions
                        .of(server.grpcAddress() + "," + server.grpcAddress(), 1).withLogin("ada", "password"))) {
            assertEquals(1, client.mounts().size());
        }
    }
}
