package io.nokv.server.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** The state of one cell of the table: a mount of its own, with an object on {@code /lake/ds}. The user ada may write {@code /lake}. */
final class Cell {
    static final String DS = "/lake/ds";
    /** The bytes of an S3 object, too many to be stored inline. */
    static final String OBJECT = "x".repeat(5_000);

    final OwnedKind kind;
    final Path files;
    final long lake;
    final long home;
    /** The inode that {@link #DS} had when the object was created. */
    final long original;
    /** A version from before the object, at which {@link #DS} had the file a and not yet the file b. */
    final long earlier;
    Deployment deployment;
    String mount;
    /** The path at which the object should work. */
    String path = DS;
    /** The warnings of the command that caused the event. */
    String warnings = "";
    long era;
    private int names;

    /** @param files a directory of the machine for this cell */
    Cell(Deployment deployment, OwnedKind kind, String mount, Path files) throws SQLException {
        this.deployment = deployment;
        this.kind = kind;
        this.mount = mount;
        this.files = files;
        root().registerMount(mount);
        Stream.of(DS + "/a", "/lake/other/c", "/home/d").forEach(this::create);
        earlier = root().readVersion();
        create(DS + "/b");
        lake = inode("/lake");
        home = inode("/home");
        original = inode(DS);
        sql("root", "GRANT ALL ON DIRECTORY '/lake', '/home' TO ada");
    }

    Namespace root() {
        return deployment.namespace("root");
    }

    Namespace ada() {
        return deployment.namespace("ada");
    }

    List<String> sql(String user, String statement) throws SQLException {
        return deployment.sql(user, mount, statement);
    }

    long inode(String of) {
        return root().lookupPath(mount, of.getBytes(UTF_8), false, 0).inode();
    }

    /** Returns a name that this cell has not used. */
    String newName() {
        return "probe" + ++names;
    }

    /** Creates a file with its parents. */
    void create(String file) {
        root().transact(List.of(Change.create(mount, EntryPath.of(file), NewInode.file(0644))
                .creatingParents(NewInode.directory(0755))), null);
    }

    /** Creates a new file in {@link #path}. */
    Entry write(Namespace user, int uid, long size) {
        return user.apply(new Mutation.Create(mount, inode(path), FileName.of(newName()),
                new NewInode(FileType.FILE, 0644, uid, 0, size, 0, null, null)), null).entry();
    }

    void rename(String to, Mutation.RenameMode mode) {
        root().apply(new Mutation.Rename(mount, lake, FileName.of("ds"), mount, lake, FileName.of(to), mode), null);
        path = "/lake/" + to;
    }

    /** Sends requests such as {@code DELETE /lake/ds/a} through an S3 gateway, and returns the last response. A PUT stores {@link #OBJECT}. */
    String s3(String... requests) throws IOException, InterruptedException {
        if (kind != OwnedKind.STORAGE) {
            setStorage(mount);
        }
        NamespaceClient client = (NamespaceClient) root();
        String body = "";
        try (MountContents contents = MountContents.open(client, mount, ContentOptions.DEFAULT);
                S3Server gateway = S3Server.start(client, mount, contents,
                        new S3ServerOptions(S3ServerOptions.onLoopback(0, null).address(), null, null, true));
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (String request : requests) {
                String[] parts = request.split(" ", 2);
                HttpResponse<String> response = http
                        .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + parts[1]))
                                .method(parts[0],
                                        HttpRequest.BodyPublishers.ofString(parts[0].equals("PUT") ? OBJECT : ""))
                                .build(), HttpResponse.BodyHandlers.ofString());
                body = response.body();
                if (response.statusCode() >= 300) {
                    throw new IOException(request + ": " + body);
                }
            }
        }
        return body;
    }

    void setStorage(String ofMount) throws IOException {
        root().contents().setStorage(ofMount,
                MountStorage.NONE.withBlobStore(Files.createDirectories(files.resolve(ofMount)).toString()));
    }
}
