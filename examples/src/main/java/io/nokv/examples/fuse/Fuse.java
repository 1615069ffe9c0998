package io.nokv.examples.fuse;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.gateway.fuse.FuseMount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The FUSE file system with the arguments of releases 0.2.0 and 0.3.0, which name a blob directory. New deployments use {@code nokv fuse}. */
public final class Fuse {
    private Fuse() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 2 || arguments.length > 4) {
            System.err.println("arguments: MOUNT-POINT CONTENTS-DIRECTORY [HOST:PORT [MOUNT]]");
            System.exit(2);
        }
        String server = arguments.length > 2 ? arguments[2] : "127.0.0.1:8090";
        String mount = arguments.length > 3 ? arguments[3] : "default";
        int colon = server.lastIndexOf(':');
        // Programs wait for a server that restarts, and see an error only when that takes a minute.
        NamespaceClientOptions options = NamespaceClientOptions
                .of(server.substring(0, colon), Integer.parseInt(server.substring(colon + 1)))
                .withDeadline(Duration.ofMinutes(1));
        try (NamespaceClient client = NamespaceClient.connect(options)) {
            RetryPolicy retries = RetryPolicy.persistent(options.deadline());
            Namespace retrying = client.withRetries(retries);
            try (MountContents contents = MountContents.open(retrying, mount,
                    ContentOptions.DEFAULT.withBlobDirectory(Path.of(arguments[1])))) {
                contents.startCollecting();
                try (FuseMount fuse = FuseMount.mount(retrying, retries::stop, mount, Namespace.ROOT_INODE, contents,
                        Path.of(arguments[0]), Duration.ZERO)) {
                    Runtime.getRuntime().addShutdownHook(new Thread(fuse::close));
                    System.out.println("mounted on " + arguments[0] + "; Ctrl-C or umount ends it");
                    fuse.awaitUnmount();
                }
            }
        }
    }
}
