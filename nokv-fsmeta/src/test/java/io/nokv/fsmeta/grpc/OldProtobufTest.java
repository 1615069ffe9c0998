package io.nokv.fsmeta.grpc;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java client in an application whose framework chooses an older protobuf runtime, as Spring Boot does. */
@Tag(Tier.SYSTEM)
final class OldProtobufTest {
    /** The application. Its arguments are the server's port and the mount. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            System.out.println(Path.of(Message.class.getProtectionDomain().getCodeSource().getLocation().getPath())
                    .getFileName());
            try (NamespaceClient client = NamespaceClient.connect("127.0.0.1", Integer.parseInt(arguments[0]))) {
                Change create = Change.create(arguments[1], EntryPath.of("/a"), NewInode.file(0644));
                client.apply(create, null);
                System.out.println(client.readDir(arguments[1], Namespace.ROOT_INODE, null, 10, 0).items().size());
                client.apply(create, null);
            } catch (NamespaceException e) {
                System.out.println(e.reason());
            }
        }
    }

    @Test
    void theClientRunsOnTheOldestRuntimeThatGrpcSupports() throws Exception {
        String classPath = SourceTree.resolve("nokv-fsmeta/target/old-protobuf.jar") + File.pathSeparator
                + System.getProperty("java.class.path");
        try (NamespaceUnderTest fs = NamespaceUnderTest.open(TestStore.KV::open);
                Served served = new Served(fs.namespace())) {
            Process application = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp", classPath, Application.class.getName(), Integer.toString(served.server.port()), MOUNT)
                    .redirectErrorStream(true).start();
            String output = new String(application.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, application.waitFor(), output);
            assertTrue(output.lines().toList().containsAll(List.of("old-protobuf.jar", "1", "ALREADY_EXISTS")), output);
        }
    }
}
