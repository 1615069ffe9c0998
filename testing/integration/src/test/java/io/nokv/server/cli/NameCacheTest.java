package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.support.NameCache;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command finds a host name's new address without waiting for the JVM's default cache of 30 s. */
@Tag(Tier.SYSTEM)
class NameCacheTest {
    /** Runs in its own JVM, because the JVM reads the lifetimes once. Prints the effective ones in seconds, then follows a name to its new address. */
    static final class Child {
        private Child() {}

        private static String address() {
            try {
                return InetAddress.getAllByName("node.test")[0].getHostAddress();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        public static void main(String[] arguments) throws Exception {
            NameCache.shorten();
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            Files.writeString(hosts, "127.0.0.2 node.test\n");
            String first = address();
            Files.writeString(hosts, "127.0.0.3 node.test\n");
            Await.until("the new address", () -> !address().equals(first));
            Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
            System.out.print(policy.getMethod("get").invoke(null) + " " + policy.getMethod("getNegative").invoke(null));
            Method grpc = Class.forName("io.grpc.internal.DnsNameResolver")
                    .getDeclaredMethod("getNetworkAddressCacheTtlNanos", boolean.class);
            grpc.setAccessible(true);
            System.out.print(" " + Duration.ofNanos((Long) grpc.invoke(null, false)).toSeconds());
        }
    }

    @Test
    void namesAndTheirAbsenceAreCachedForOneSecond(@TempDir Path directory) throws Exception {
        Jvm child = Jvm.of(Child.class).with("--add-exports=java.base/sun.net=ALL-UNNAMED",
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        assertEquals("1 1 1", ChildProcess.run(child.command()));
    }
}
