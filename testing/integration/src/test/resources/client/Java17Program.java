package client;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Uses each part of the client that depends on the Java release, and prints the results. The argument is the server's local port. */
final class Java17Program {
    private static final String MOUNT = "default";

    public static void main(String[] arguments) throws Exception {
        System.out.println("> Java " + Runtime.version().feature());
        for (boolean pipelined : List.of(true, false)) {
            try (NamespaceClient client = NamespaceClient.connect(
                    NamespaceClientOptions.of("127.0.0.1", Integer.parseInt(arguments[0])).withPipelined(pipelined))) {
                run(client, client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("d" + pipelined),
                        NewInode.directory(0700)), null).entry().inode());
            }
        }
        System.out.println("> password " + ScramVerifier.of("secret", new byte[16]).matches("secret"));
    }

    private static void run(NamespaceClient client, long directory) throws Exception {
        try (Namespace.Watch watch = client.watch(MOUNT, directory, 0, 16)) {
            client.transact(List.of(create(directory, "a"), create(directory, "b")), null);
            System.out.println("> event " + watch.next(60_000).name());
        }
        // A callback may block, so it must not run on the client's I/O thread.
        System.out.println("> entries " + client.applyAsync(create(directory, "c"), null)
                .thenApply(created -> client.readDirPlus(MOUNT, directory, null, 10, 0).entries().size()).get());
        try {
            CallContext.of(new Identity(1000, 1000, Set.of(), 0)).call(() -> {
                System.out.println("> other thread "
                        + CompletableFuture.supplyAsync(() -> CallContext.current().identity()).join());
                return client.apply(create(directory, "d"), null);
            });
        } catch (NamespaceException e) {
            System.out.println("> " + e.reason() + ", then " + CallContext.current().identity());
        }
    }

    private static Mutation create(long directory, String name) {
        return new Mutation.Create(MOUNT, directory, FileName.of(name), NewInode.file(0644));
    }
}
