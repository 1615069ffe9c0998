package io.nokv.gateway.fuse;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static io.nokv.gateway.SecuredServer.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.SecuredServer;
import io.nokv.gateway.s3.KeyFile;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.gateway.s3.UserKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import javax.net.ssl.SSLContext;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A server with the defaults of a project, and three logins with a client of each kind. Ada may write the whole mount, Ben may write /top, and admin is a
 * superuser. The bytes of all clients pass through the server.
 */
final class Colleagues implements AutoCloseable {
    static final String BUCKET = "top";
    static final String SUPERUSER = "admin";
    static final int INLINE_BYTES = 16;

    /** @param mounted the file system that shows /top, with leases */
    record Login(String name, NamespaceClient grpc, MountContents contents, S3Client s3, Path mounted) {}

    final SecuredServer server;
    final long top;
    final List<Login> logins = new ArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final HttpClient http;

    Colleagues(Path directory) throws IOException, GeneralSecurityException {
        server = own(new SecuredServer(directory, MountStorage.NONE.withInlineBytes(INLINE_BYTES)
                .withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString())));
        try (MountContents owner = MountContents.open(server.namespace(), MOUNT, ContentOptions.DEFAULT)) {
            owner.claimStore(false);
        }
        server.namespace().journals().set(MOUNT, 0, 0);
        server.createUser("ada", "/", Privilege.WRITE);
        server.createUser("ben", "/" + BUCKET, Privilege.WRITE);
        top = server.namespace().stat(MOUNT, EntryPath.of("/" + BUCKET), 0).entry().inode();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, SecuredServer.trust(), null);
        http = own(HttpClient.newBuilder().sslContext(tls).build());

        NamespaceClient ofGateway = connect(SUPERUSER);
        KeyFile file = KeyFile.read(server.keyFile());
        UserKeys keys = own(new UserKeys(file, server.options(SUPERUSER, PASSWORD)));
        S3Server gateway = own(
                S3Server.start(ofGateway, MOUNT, contents(ofGateway), S3ServerOptions.onLoopback(0, keys)));
        for (String name : List.of("ada", "ben", SUPERUSER)) {
            String id = file.newId();
            server.namespace().users().addAccessKey(name, id, file.verifier(id));
            NamespaceClient grpc = connect(name);
            logins.add(new Login(name, grpc, contents(grpc),
                    own(SecuredServer.s3("http://127.0.0.1:" + gateway.port(),
                            new SecuredServer.Key(id, file.secret(id)))),
                    mount(connect(name), Files.createDirectory(directory.resolve(name)))));
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    private NamespaceClient connect(String name) {
        return own(NamespaceClient.connect(server.options(name, PASSWORD)));
    }

    private MountContents contents(NamespaceClient client) throws IOException {
        return own(served(client));
    }

    private static MountContents served(NamespaceClient client) throws IOException {
        return MountContents.open(client, MOUNT, ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
    }

    private Path mount(NamespaceClient client, Path mounted) throws IOException {
        MountContents contents = served(client);
        own(TestMount.of(contents, () -> FuseMount.mount(client, () -> {}, MOUNT, top, contents, mounted,
                new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE, true))));
        return mounted;
    }

    /** Sends a request to the API of the console. */
    HttpResponse<String> console(Login login, String request) throws IOException, InterruptedException {
        return http.send(HttpRequest
                .newBuilder(URI.create("https://" + server.httpAddress() + "/console/api/" + request))
                .header("Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((login.name + ":" + PASSWORD).getBytes(UTF_8)))
                .build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            assertDoesNotThrow(opened.pop()::close);
        }
    }
}
