package io.nokv.gateway.fuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tier.SYSTEM)
class ConnectionWatchdogTest {
    private static final int UNMOUNT_FORCE_AND_DETACH = 3;

    /** A mount that invalidates a name during a lookup in the same directory, and so waits for that directory's lock. */
    public static final class BlockedMount {
        private BlockedMount() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            long root = Namespace.ROOT_INODE;
            KernelMount kernel = KernelMount.on(Path.of(arguments[0]), "blocked", root, false, false,
                    ShownOwners.stored());
            kernel.serve(request -> {
                switch (request.opcode()) {
                    case Protocol.GETATTR -> request.put(request.answer().putLong(0).putLong(0),
                            new Attributes(root, FileType.DIRECTORY, 0755, 0, 0, 2, 0, 0, 0, 0, 0, 0, 1, null));
                    case Protocol.LOOKUP -> {
                        System.out.println("thread " + Linux.call("gettid"));
                        kernel.forgetName(root, new byte[]{'a'}, true);
                    }
                    default -> throw new Errno.Refusal(Errno.ENOSYS);
                }
                return true;
            }, GatewayMetrics.NONE, Protocol.ALL_FEATURES);
            System.out.println("mounted");
            kernel.awaitEnd();
        }
    }

    /** A shell's {@code kill -9 %1} and {@code timeout -s KILL} signal the whole process group. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMountThatIsKilledDuringAnInvalidationEndsAndFailsItsCalls(boolean killsGroup, @TempDir Path scratch)
            throws Exception {
        TestMount.assumeMountable();
        Path mounted = Files.createDirectory(scratch.resolve("mounted"));
        ProcessBuilder job = Jvm.of(BlockedMount.class).command(mounted.toString());
        job.command().addFirst("setsid");
        try (ChildProcess mount = new ChildProcess(job, scratch.resolve("mount.log"))) {
            mount.awaitLine("mounted");
            Process caller = new ProcessBuilder("stat", mounted + "/file").start();
            try {
                String thread = mount.awaitLine("thread ").replace("thread ", "");
                Path state = Path.of("/proc/" + mount.pid() + "/task/" + thread + "/stat");
                Await.until("the invalidation to block", () -> Files.readString(state).contains(") D "));
                ChildProcess.run(new ProcessBuilder("kill", "-KILL", "--", (killsGroup ? "-" : "") + mount.pid()));
                Await.until("the call to fail", () -> !caller.isAlive());
                assertEquals(1, caller.exitValue());
                mount.await();
                FuseDevice.detachIfAbandoned(mounted);
                assertFalse(Files.readString(Path.of("/proc/self/mounts")).contains(mounted.toString()));
            } finally {
                Linux.call("umount2", mounted.toString(), UNMOUNT_FORCE_AND_DETACH);
            }
        }
    }
}
