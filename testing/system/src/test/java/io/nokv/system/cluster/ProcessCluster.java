package io.nokv.system.cluster;

import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Delays;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.ProcessLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Store processes on loopback, each with a directory that outlives it. Closing it kills those that it started. */
final class ProcessCluster implements AutoCloseable {
    private final Path directory;
    private final HeldPorts ports;
    private final Map<Long, String> addresses = new TreeMap<>();
    private final Map<Long, ChildProcess> processes = new TreeMap<>();

    ProcessCluster(Path directory, int stores) {
        this.directory = directory;
        this.ports = new HeldPorts(stores);
        for (int id = 1; id <= stores; id++) {
            addresses.put((long) id, "127.0.0.1:" + ports.get(id - 1));
        }
    }

    Map<Long, String> addresses() {
        return addresses;
    }

    List<Long> stores() {
        return List.copyOf(addresses.keySet());
    }

    boolean isRunning(long id) {
        ChildProcess process = processes.get(id);
        return process != null && process.isAlive();
    }

    Path log(long id) {
        return directory.resolve("store-" + id + ".log");
    }

    /** The last lines of what the process of a store printed. */
    String endOfLog(long id) {
        return ProcessLogs.tail(log(id));
    }

    /** Starts a process; it takes part when it has opened what it has. */
    void start(long id) {
        ProcessBuilder command = Jvm.of(RaftStoreProcess.class).with("-Xmx400m").command(Long.toString(id),
                directory.resolve("store-" + id).toString());
        addresses.forEach((store, address) -> command.command().add(store + "=" + address));
        try {
            Files.createDirectories(directory.resolve("store-" + id));
            processes.put(id, new ChildProcess(command, log(id)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@code kill -9} does; waits until it is gone. */
    void kill(long id) {
        ChildProcess process = processes.remove(id);
        if (process != null) {
            process.kill();
        }
    }

    /** Stops the process where it stands, or lets it go on. */
    void pause(long id, boolean stop) {
        try {
            ChildProcess process = processes.get(id);
            if (process != null && process.isAlive()) {
                process.signal(stop ? "STOP" : "CONT");
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("cannot send a signal to store " + id, e);
        }
    }

    /** One region over everything on stores 1 to 3; waits until all have it. */
    void bootstrap(StoreClients clients) {
        RegionDescriptor all = new RegionDescriptor(1, KeyRange.ALL, RegionEpoch.FIRST,
                List.of(new Peer(11, 1), new Peer(12, 2), new Peer(13, 3)));
        for (long id = 1; id <= 3; id++) {
            long store = id;
            until(120, "store " + store + " takes the first region", () -> {
                try {
                    clients.admin(store).bootstrap(all);
                    return true;
                } catch (io.nokv.raft.admin.AdminException e) {
                    return false;
                }
            });
        }
    }

    static void until(long seconds, String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(seconds), condition::getAsBoolean);
    }

    static void rest(long millis) {
        Delays.hold(Duration.ofMillis(millis));
    }

    @Override
    public void close() {
        for (long id : stores()) {
            kill(id);
        }
        ports.close();
    }
}
