package io.nokv.testing.team;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.CompletableFuture;

/** The far end of the interface {@code eth0} of a network namespace. One thread may read IP packets, and one at a time may write them. */
final class TunDevice implements AutoCloseable {
    private static final int MAX_PACKET_BYTES = 1 << 16;
    private static final int POLL_MILLIS = 100;
    private static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 0x80000;
    private static final int CLONE_NEWNET = 0x40000000;
    private static final int TUNSETIFF = 0x400454CA;
    private static final short IFF_TUN_NO_PI = 0x1001;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS = 16;
    private static final int POLLIN = 1;
    private static final MethodHandle OPEN = function("open");
    private static final MethodHandle CLOSE = function("close");
    private static final MethodHandle SETNS = function("setns");
    private static final MethodHandle IOCTL = function("ioctl");
    private static final MethodHandle POLL = function("poll");
    private static final MethodHandle READ = function("read");
    private static final MethodHandle WRITE = function("write");

    private final Arena arena = Arena.ofShared();
    private final MemorySegment input = arena.allocate(MAX_PACKET_BYTES);
    private final MemorySegment output = arena.allocate(MAX_PACKET_BYTES);
    private final MemorySegment polled;
    private final int descriptor;

    /** Creates the interface in the network namespace of a process. */
    TunDevice(long pid) {
        // Entering a namespace affects only the calling thread, which ends afterwards.
        descriptor = CompletableFuture.supplyAsync(() -> create(pid), Thread.ofPlatform()::start).join();
        polled = arena.allocateFrom(JAVA_INT, descriptor, POLLIN);
    }

    private int create(long pid) {
        int namespace = open("/proc/" + pid + "/ns/net", 0);
        int entered = call(SETNS, namespace, CLONE_NEWNET, 0);
        call(CLOSE, namespace, 0, 0);
        assertEquals(0, entered, "setns");
        int device = open("/dev/net/tun", O_RDWR);
        MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
        request.setString(0, "eth0");
        request.set(JAVA_SHORT, IFREQ_FLAGS, IFF_TUN_NO_PI);
        assertEquals(0, call(IOCTL, device, TUNSETIFF, request.address()), "TUNSETIFF");
        return device;
    }

    private int open(String file, int flags) {
        int opened = call(OPEN, arena.allocateFrom(file).address(), flags | O_CLOEXEC, 0);
        assertTrue(opened >= 0, "cannot open " + file);
        return opened;
    }

    /** Returns the next packet that the host sends, or an empty array after a short wait. */
    byte[] read() {
        int length = call(POLL, polled.address(), 1, POLL_MILLIS) > 0
                ? call(READ, descriptor, input.address(), MAX_PACKET_BYTES)
                : 0;
        return input.asSlice(0, Math.max(length, 0)).toArray(JAVA_BYTE);
    }

    /** Delivers a packet to the host. It is lost if the interface is down. */
    void write(byte[] packet) {
        output.copyFrom(MemorySegment.ofArray(packet));
        call(WRITE, descriptor, output.address(), packet.length);
    }

    @Override
    public void close() {
        call(CLOSE, descriptor, 0, 0);
        arena.close();
    }

    /** Returns a C function with up to three integer or pointer arguments, which 64-bit Linux passes in registers. */
    @SuppressWarnings("restricted")
    private static MethodHandle function(String name) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    }

    private static int call(MethodHandle function, long first, long second, long third) {
        try {
            return (int) function.invokeExact(first, second, third);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
