package io.nokv.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A message from a worker to the runner.
 *
 * @param test a class or {@code Class#method}
 * @param detail the reason of a skip, the stack trace of a failure, or the elapsed and CPU milliseconds
 */
record Event(Kind kind, String test, String detail) {
    enum Kind {
        PASSED, FAILED, SKIPPED,
        /** The test ended itself because it belongs to another tier. */
        OTHER_TIER,
        TIME,
        /** The job is complete. */
        DONE
    }

    void write(DataOutputStream out) throws IOException {
        byte[] bytes = detail.getBytes(UTF_8);
        out.writeUTF(kind.name());
        out.writeUTF(test);
        out.writeInt(bytes.length);
        out.write(bytes);
        out.flush();
    }

    static Event read(DataInputStream in) throws IOException {
        return new Event(Kind.valueOf(in.readUTF()), in.readUTF(), new String(in.readNBytes(in.readInt()), UTF_8));
    }
}
