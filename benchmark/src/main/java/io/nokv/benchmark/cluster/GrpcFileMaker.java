package io.nokv.benchmark.cluster;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Over gRPC: asks the next node when one does not answer, under the same request id. */
final class GrpcFileMaker extends FileMaker {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final String mount;
    private final List<String> nodes;
    private int node;
    private NamespaceClient client;
    private long inode;

    GrpcFileMaker(String mount, String directory, List<String> nodes, int first) {
        super(directory);
        this.mount = mount;
        this.nodes = nodes;
        this.node = first;
        this.inode = create(Namespace.ROOT_INODE, directory, NewInode.directory(0755));
    }

    private interface Call<T> {
        T on(Namespace namespace);
    }

    private <T> T ask(Call<T> call) {
        while (true) {
            if (client == null) {
                String[] address = nodes.get(node++ % nodes.size()).split(":");
                client = NamespaceClient.connect(NamespaceClientOptions
                        .of(address[0], Integer.parseInt(address[1])).withMaxAttempts(1).withDeadline(PATIENCE));
            }
            try {
                return call.on(client);
            } catch (NamespaceException e) {
                client.close();
                client = null;
            }
        }
    }

    private long create(long parent, String name, NewInode what) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        RequestId id = new RequestId(random.nextLong(), random.nextLong());
        return ask(namespace -> namespace.apply(new Mutation.Create(mount, parent, FileName.of(name), what), id))
                .entry().inode();
    }

    @Override
    boolean make(String name) {
        create(inode, name, NewInode.file(0644));
        return true;
    }

    @Override
    Set<String> list() {
        Set<String> names = new HashSet<>();
        FileName after = null;
        do {
            FileName from = after;
            DirPage page = ask(namespace -> namespace.readDirPlus(mount, inode, from, 1_000, 0));
            page.entries().forEach(entry -> names.add(entry.name().escaped()));
            after = page.next();
        } while (after != null);
        return names;
    }
}
