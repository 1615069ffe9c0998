package io.nokv.benchmark.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One process of ordinary priority that spins on each core, as a training job does. */
public final class BusyCores implements AutoCloseable {
    private final List<Process> spinning = new ArrayList<>();

    public BusyCores() throws IOException {
        try {
            for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
                spinning.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        spinning.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
