package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Ports;
import java.util.function.LongConsumer;

/** The memory and the progress of one call that reads whole trees. Closing it releases the memory, and a further attempt can reserve it again. */
public final class TreeWork implements LongConsumer, AutoCloseable {
    private static final long MEMORY_ALLOWANCE_BYTES = 64 << 10;

    private final Ports ports;
    private final Reservation memory;
    private final LongConsumer progress;
    private long changes;

    public TreeWork(Ports ports, LongConsumer progress) {
        this.ports = ports;
        this.memory = new Reservation(ports.memory().transactions(), MEMORY_ALLOWANCE_BYTES);
        this.progress = progress;
    }

    @Override
    public void accept(long bytes) {
        memory.add(bytes);
        report(changes);
    }

    public void report(long done) {
        changes = done;
        progress.accept(done);
        ports.scheduler().makeWay();
    }

    @Override
    public void close() {
        memory.close();
    }
}
