package io.nokv.base.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * The owners of the TCP sockets in this network namespace, according to Linux. A socket without an inode has no owner: its process has closed it, and
 * the kernel then reports the uid 0.
 */
final class SocketOwners {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 02000000;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final int SOCK_DIAG_BY_FAMILY = 20;
    private static final int NLM_F_REQUEST = 1;
    private static final int IPPROTO_TCP = 6;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int TCP_LISTEN = 10;

    /** The size of {@code nlmsghdr} and {@code inet_diag_req_v2}. */
    private static final int REQUEST_BYTES = 72;
    /** The size of {@code nlmsghdr} and {@code inet_diag_msg}. The next four are offsets in them. */
    private static final int RESPONSE_BYTES = 88;
    private static final int TYPE = 4;
    private static final int STATE = 17;
    private static final int UID = 80;
    private static final int INODE = 84;

    private static final FunctionDescriptor TRANSFER = FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG,
            JAVA_INT);
    private static final MethodHandle SOCKET = function("socket",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SEND = function("send", TRANSFER);
    private static final MethodHandle RECEIVE = function("recv", TRANSFER);
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private SocketOwners() {}

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }

    /** Returns the uid of the socket at {@code from} that is connected to {@code to}, or {@link LocalPeer#UNKNOWN}. */
    static long find(InetSocketAddress from, InetSocketAddress to) {
        long uid = query(from, to);
        // Some kernels and sandboxes lack sock_diag. The tables take time in proportion to all sockets.
        return uid != LocalPeer.UNKNOWN ? uid : search(from, to);
    }

    /** Looks a socket up with {@code sock_diag(7)}. An IPv4 query also finds an IPv6 socket with a mapped address. */
    static long query(InetSocketAddress from, InetSocketAddress to) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment message = arena.allocate(RESPONSE_BYTES, Integer.BYTES);
            byte[] source = from.getAddress().getAddress();
            ByteBuffer bytes = message.asByteBuffer().order(ByteOrder.nativeOrder());
            bytes.putInt(REQUEST_BYTES).putShort((short) SOCK_DIAG_BY_FAMILY).putShort((short) NLM_F_REQUEST)
                    .putLong(0);
            bytes.put((byte) (source.length == Integer.BYTES ? AF_INET : AF_INET6)).put((byte) IPPROTO_TCP);
            // No extensions, and all states.
            bytes.putShort((short) 0).putInt(-1);
            bytes.order(ByteOrder.BIG_ENDIAN).putShort((short) from.getPort()).putShort((short) to.getPort());
            bytes.put(Arrays.copyOf(source, 16)).put(Arrays.copyOf(to.getAddress().getAddress(), 16));
            // Any interface, and no cookie.
            bytes.putInt(0).putLong(-1).order(ByteOrder.nativeOrder());
            // Without a connected socket, the kernel returns one that listens at the same port.
            return exchange(message) && bytes.getShort(TYPE) == SOCK_DIAG_BY_FAMILY && bytes.get(STATE) != TCP_LISTEN
                    && bytes.getInt(INODE) != 0 ? Integer.toUnsignedLong(bytes.getInt(UID)) : LocalPeer.UNKNOWN;
        }
    }

    /** Replaces a request by its response, which the kernel has queued when the send returns. */
    private static boolean exchange(MemorySegment message) {
        try {
            int socket = (int) SOCKET.invokeExact(AF_NETLINK, SOCK_DGRAM_CLOEXEC, NETLINK_SOCK_DIAG);
            if (socket < 0) {
                return false;
            }
            boolean isAnswered = (long) SEND.invokeExact(socket, message, (long) REQUEST_BYTES, 0) == REQUEST_BYTES
                    && (long) RECEIVE.invokeExact(socket, message, message.byteSize(), MSG_DONTWAIT) == RESPONSE_BYTES;
            int _ = (int) CLOSE.invokeExact(socket);
            return isAnswered;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Looks a socket up in the tables of {@code /proc/net}. */
    static long search(InetSocketAddress from, InetSocketAddress to) {
        for (String table : List.of("tcp", "tcp6")) {
            String ends = " " + format(from, table) + " " + format(to, table) + " ";
            try (Stream<String> lines = Files.lines(Path.of("/proc/self/net", table))) {
                // The eighth column is the uid, and the tenth the inode.
                long uid = lines.filter(line -> line.contains(ends)).map(line -> line.strip().split(" +", -1))
                        .filter(columns -> !columns[9].equals("0")).mapToLong(columns -> Long.parseLong(columns[7]))
                        .findFirst().orElse(LocalPeer.UNKNOWN);
                if (uid != LocalPeer.UNKNOWN) {
                    return uid;
                }
            } catch (IOException | UncheckedIOException _) {
                // The system has no such table.
            }
        }
        return LocalPeer.UNKNOWN;
    }

    private static String format(InetSocketAddress end, String table) {
        byte[] address = end.getAddress().getAddress();
        ByteBuffer words = table.equals("tcp6") && address.length == Integer.BYTES
                ? ByteBuffer.allocate(16).putLong(0).putInt(0xFFFF).put(address).flip()
                : ByteBuffer.wrap(address);
        words.order(ByteOrder.nativeOrder());
        HexFormat hex = HexFormat.of().withUpperCase();
        StringBuilder text = new StringBuilder();
        while (words.hasRemaining()) {
            text.append(hex.toHexDigits(words.getInt()));
        }
        return text + ":" + hex.toHexDigits((short) end.getPort());
    }
}
