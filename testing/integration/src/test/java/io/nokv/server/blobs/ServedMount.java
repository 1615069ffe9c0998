package io.nokv.server.blobs;

import io.nokv.base.error.Closer;
import io.nokv.content.ContentOptions;
import io.nokv.content.FileAppender;
import io.nokv.content.MountContents;
import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.testing.LocalServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** A server whose mount serves its blobs, and users whose bytes all pass through it. */
final class ServedMount implements AutoCloseable {
    static final String MOUNT = "default";
    static final String PASSWORD = "secret";
    static final ContentOptions SERVED = ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER);

    /** A user's connection. */
    record Member(String name, NamespaceClient client, MountContents contents) {
        BlobTransfers transfers() {
            return client.contents().transfers();
        }

        BlobId begin() {
            return client.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
        }

        /** Stores a blob, and returns its whole extent. */
        Extent upload(BlobId blob, byte[] data) {
            transfers().write(MOUNT, List.of(sealed(blob, data)));
            return new Extent(0, data.length, blob, 0, data.length);
        }

        long commit(long file, Extent extent) {
            return client.apply(new Mutation.WriteContent(MOUNT, file,
                    new ContentChange.Replace(Content.ofExtents(extent.end(), List.of(extent)))), null).version();
        }

        void write(long file, byte[] data) throws IOException {
            try (FileAppender out = contents.append(file)) {
                out.write(data);
            }
        }

        byte[] read(long file, long version, Extent extent) {
            byte[] bytes = new byte[(int) extent.length()];
            transfers().read(MOUNT,
                    List.of(new BlobTransfers.Read(new BlobTransfers.Range(file, version, extent), bytes, 0)));
            return bytes;
        }
    }

    final LocalServer server;
    final LocalNamespace admin;
    private final Closer opened = new Closer();
    private int files;

    ServedMount(Path data, Path store) throws IOException {
        server = LocalServer.start(data);
        opened.register(server);
        admin = server.database().namespace();
        useStore(admin, store);
        admin.users().create("root", null, true);
    }

    static void useStore(Namespace admin, Path store) throws IOException {
        admin.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(store.toString()));
        admin.contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
        try (MountContents contents = MountContents.open(admin, MOUNT, ContentOptions.DEFAULT)) {
            contents.claimStore(false);
        }
    }

    static BlobTransfers.Write sealed(BlobId blob, byte[] data) {
        byte[] bytes = Arrays.copyOf(data, data.length + (int) BlobFormat.checksumBytes(data.length));
        return new BlobTransfers.Write(blob, data.length, bytes, BlobFormat.seal(blob, bytes, data.length));
    }

    /** Returns bytes that depend on their number. */
    static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** Creates a user who may write one directory. */
    Member member(String name, long directory) throws IOException {
        admin.users().create(name, ScramVerifier.of(PASSWORD, new byte[16]), false);
        admin.users().grant(name, MOUNT, directory, Privilege.WRITE);
        NamespaceClient client = NamespaceClient
                .connect(NamespaceClientOptions.of(server.grpcAddress(), 1).withLogin(name, PASSWORD));
        opened.register(client);
        MountContents contents = MountContents.open(client, MOUNT, SERVED);
        opened.register(contents);
        return new Member(name, client, contents);
    }

    long directory(long parent, String name, int mode) {
        return admin.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), NewInode.directory(mode)), null)
                .entry().inode();
    }

    long directory(String name) {
        return directory(Namespace.ROOT_INODE, name, 0777);
    }

    long file(long directory) {
        return admin.apply(new Mutation.Create(MOUNT, directory, FileName.of("f" + files++), NewInode.file(0666)), null)
                .entry().inode();
    }

    @Override
    public void close() {
        opened.close();
    }
}
