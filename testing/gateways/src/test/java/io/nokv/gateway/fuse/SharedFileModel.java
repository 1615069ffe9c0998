package io.nokv.gateway.fuse;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.ChildProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * A worker of {@link KilledClientsTest}, with the expected bytes of its file. Each call goes through a random client. It also writes single bytes,
 * called slots, into new files that the other workers write at the same time.
 */
final class SharedFileModel {
    static final String BUCKET = "shared";
    private static final int SLOTS_PER_FILE = 3;
    private static final List<Integer> SIZES = List.of(100, 3_000, 3_000, 9_000, 300_000, 7 << 20);
    private static final int MAX_OFFSET = 4 << 20;
    /** The JDK sends a PUT on a pooled connection without checking it, so a killed gateway could fail a call of the next round. */
    private static final AwsRequestOverrideConfiguration NO_KEEP_ALIVE = AwsRequestOverrideConfiguration.builder()
            .putHeader("Connection", "close").build();

    /** @param directory the bucket in a mount, or null for the S3 gateway */
    record Client(ChildProcess process, Path directory) {}

    private final String name;
    private final List<Client> clients;
    private final S3Client s3;
    private final AtomicInteger slots;
    private final Random random;
    private final List<Integer> writtenSlots = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private byte[] expected = {};
    /** Accepts the results of the call in flight, or of the one that a kill has interrupted. */
    private Predicate<byte[]> unacknowledged = _ -> false;

    SharedFileModel(String name, List<Client> clients, S3Client s3, AtomicInteger slots, Random random) {
        this.name = name;
        this.clients = clients;
        this.s3 = s3;
        this.slots = slots;
        this.random = random;
        put(expected);
    }

    /** Changes the file, and reads it. Returns false if a killed client has failed. */
    boolean step(Predicate<Client> isKilled) {
        Client client = clients.get(random.nextInt(clients.size()));
        try {
            expected = change(client);
            unacknowledged = _ -> false;
            client = clients.get(random.nextInt(clients.size()));
            assertReads(client);
            return true;
        } catch (IOException | SdkException | UncheckedIOException e) {
            if (!isKilled.test(client)) {
                throw new AssertionError(describe(client), e);
            }
            return false;
        }
    }

    /** Returns the new bytes of the file. */
    private byte[] change(Client client) throws IOException {
        byte[] bytes = new byte[1 + random.nextInt(SIZES.get(random.nextInt(SIZES.size())))];
        random.nextBytes(bytes);
        if (client.directory == null) {
            put(begin(client, "PUT", bytes));
            return bytes;
        }
        Path file = client.directory.resolve(name);
        Path draft = client.directory.resolve(name + ".new");
        int offset = random.nextInt(Math.min(MAX_OFFSET, 2 * expected.length + 1));
        return switch (random.nextInt(6)) {
            case 0 -> {
                Files.move(Files.write(draft, begin(client, "replace", bytes)), file, StandardCopyOption.ATOMIC_MOVE);
                yield bytes;
            }
            case 1 -> {
                begin(client, "copy", expected);
                Files.move(Files.copy(file, draft, StandardCopyOption.REPLACE_EXISTING), file,
                        StandardCopyOption.ATOMIC_MOVE);
                yield expected;
            }
            case 2 -> {
                byte[] after = begin(client, "truncate", Arrays.copyOf(expected, random.nextBoolean() ? 0 : offset));
                try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                    out.setLength(after.length);
                }
                yield after;
            }
            case 3 -> {
                int slot = slots.getAndIncrement();
                begin(client, "slot " + slot, expected);
                write(client.directory.resolve("slots" + slot / SLOTS_PER_FILE), slot % SLOTS_PER_FILE, new byte[]{1},
                        CREATE);
                writtenSlots.add(slot);
                yield expected;
            }
            case 4 -> writeRange(client, expected.length, bytes, APPEND);
            default -> writeRange(client, offset, bytes, WRITE);
        };
    }

    private byte[] begin(Client client, String call, byte[] after) {
        history.add("client " + clients.indexOf(client) + ": " + call + ", new size " + after.length);
        unacknowledged = found -> Arrays.equals(found, after);
        return after;
    }

    private byte[] writeRange(Client client, int offset, byte[] bytes, StandardOpenOption mode) throws IOException {
        byte[] after = begin(client, mode + " " + bytes.length + " at " + offset, patched(offset, bytes, bytes.length));
        // The periodic write-back can commit the beginning of a write.
        unacknowledged = unacknowledged.or(found -> Arrays.equals(found,
                patched(offset, bytes, Math.clamp((long) Arrays.mismatch(found, after) - offset, 1, bytes.length))));
        write(client.directory.resolve(name), offset, bytes, mode);
        return after;
    }

    private byte[] patched(int offset, byte[] bytes, int length) {
        byte[] after = Arrays.copyOf(expected, Math.max(expected.length, offset + length));
        System.arraycopy(bytes, 0, after, offset, length);
        return after;
    }

    private static void write(Path file, int offset, byte[] bytes, StandardOpenOption mode) throws IOException {
        try (FileChannel out = FileChannel.open(file, WRITE, mode)) {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining();) {
                out.write(rest, (long) offset + rest.position());
            }
        }
    }

    private void put(byte[] bytes) {
        s3.putObject(put -> put.bucket(BUCKET).key(name).overrideConfiguration(NO_KEEP_ALIVE),
                RequestBody.fromBytes(bytes));
    }

    private byte[] read(Client client, String file) throws IOException {
        if (client.directory != null) {
            return Files.readAllBytes(client.directory.resolve(file));
        }
        ResponseBytes<GetObjectResponse> object = s3
                .getObjectAsBytes(get -> get.bucket(BUCKET).key(file).overrideConfiguration(NO_KEEP_ALIVE));
        if (object.asByteArrayUnsafe().length < object.response().contentLength()) {
            throw new IOException("the response ended early");
        }
        return object.asByteArrayUnsafe();
    }

    private void assertReads(Client client) throws IOException {
        assertArrayEquals(expected, read(client, name), () -> describe(client));
    }

    /** Finds the outcome of an interrupted call, and checks that all clients agree with the model. */
    void verify() throws IOException {
        byte[] found = read(clients.getFirst(), name);
        expected = unacknowledged.test(found) ? found : expected;
        unacknowledged = _ -> false;
        for (Client client : clients) {
            assertReads(client);
            for (int slot : writtenSlots) {
                assertEquals(1, read(client, "slots" + slot / SLOTS_PER_FILE)[slot % SLOTS_PER_FILE], "slot " + slot);
            }
        }
        writtenSlots.removeIf(slot -> slot / SLOTS_PER_FILE < slots.get() / SLOTS_PER_FILE);
    }

    private String describe(Client client) {
        return name + " through client " + clients.indexOf(client) + ", after "
                + history.subList(Math.max(0, history.size() - 8), history.size());
    }
}
