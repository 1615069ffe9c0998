package io.nokv.lsm.wal;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.file.ScrubReport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/** The verification of the log of a closed store. Unlike recovery it writes nothing and continues after a damaged segment. */
public final class LogScrub {
    private final LogFiles files;
    private final ScrubReport report;
    private boolean closedCleanly;
    private boolean intact = true;
    /** The end of the segment before the one that was verified last, according to its header; -1 if that is unreadable. */
    private long previousEnd = -1;
    private long previousSegment;
    private boolean sawHeader;

    public LogScrub(Vfs vfs, String directory, ScrubReport report) {
        this.files = new LogFiles(vfs, directory);
        this.report = report;
    }

    /** Verifies every record of every segment. It starts with the newest, because each header records the end of its predecessor. */
    public void verifySegments() {
        List<Long> segments = files.segments();
        for (long segment : segments.reversed()) {
            String path = files.segment(segment);
            long requiredEnd = previousSegment == segment ? previousEnd : -1;
            report.verify(path, () -> verify(segment, requiredEnd, segment == segments.getLast()));
            intact &= !report.damaged().containsKey(path);
        }
    }

    private void verify(long segment, long requiredEnd, boolean newest) {
        String path = files.segment(segment);
        byte[] bytes = VfsIo.readAll(files.vfs(), path);
        boolean last = !sawHeader;
        boolean closed = false;
        long nextSequence = 0;
        int at = 0;
        while (requiredEnd < 0 || at < requiredEnd) {
            LogFormat.Frame frame = LogFormat.read(bytes, segment, at);
            if (frame == null) {
                break;
            }
            if (frame.type() == LogFormat.TYPE_HEADER) {
                ByteReader header = new ByteReader(bytes, frame.payloadAt(), frame.payloadBytes());
                header.u32();
                previousSegment = header.u64();
                previousEnd = header.u64();
                sawHeader = true;
            }
            LogFormat.requireZeroPadding(bytes, at, frame, path);
            closed = frame.type() == LogFormat.TYPE_CLOSED;
            nextSequence = frame.sequence() + (frame.type() == LogFormat.TYPE_BATCH ? 1 : 0);
            at += frame.recordBytes();
        }
        if ((requiredEnd >= 0 && at != requiredEnd) || (at == 0 && !newest)) {
            throw NokvException.corruption(path, at, "unreadable record in a completed segment");
        }
        if (requiredEnd < 0) {
            LogReplay.refuseSyncedRecordsAfter(files, segment, bytes, at);
        }
        if (last) {
            closedCleanly = closed;
            if (isDamagedClosedRecord(bytes, segment, at, nextSequence)) {
                throw NokvException.corruption(path, at, "the record that marks a clean close is damaged");
            }
            if (at + Integer.BYTES <= bytes.length && ByteBuffer.wrap(bytes).getInt(at) == LogFormat.magic(segment)) {
                report.note(path + " ends in an incomplete record at offset " + at
                        + ", as after a crash; the next start discards it");
            }
        }
    }

    /**
     * Returns whether the bytes at {@code at} differ from the expected closed record in exactly one byte. A torn write loses more, unless
     * it loses only the type, which is the record's last non-zero byte.
     */
    private static boolean isDamagedClosedRecord(byte[] bytes, long segment, int at, long sequence) {
        ByteBuffer expected = ByteBuffer.allocate(LogFormat.recordBytes(0));
        if (bytes.length - at < expected.capacity() || bytes[at + LogFormat.HEADER_BYTES - 1] == 0) {
            return false;
        }
        LogFormat.write(expected, segment, at, at, LogFormat.TYPE_CLOSED, sequence, Bytes.EMPTY);
        return IntStream.range(0, LogFormat.HEADER_BYTES).filter(i -> bytes[at + i] != expected.get(i)).count() == 1;
    }

    /** Returns whether the log ends with the record of a clean close. */
    public boolean isClosedCleanly() {
        return closedCleanly;
    }

    /** Returns whether the file of {@code segment} exists. */
    public boolean has(long segment) {
        return files.segments().contains(segment);
    }

    /**
     * Decodes the log as recovery would, which finds missing segments and gaps. Does nothing if a segment is damaged.
     *
     * @param batches receives the batches from {@code nextSequence} on
     * @param consumers receive the records of their channels
     */
    public void replay(long firstSegment, long nextSequence, BatchCodec.Visitor batches, List<LogConsumer> consumers) {
        if (!intact || firstSegment == 0) {
            return;
        }
        Channels channels = new Channels(new Retention(), files, consumers);
        try {
            LogReplay.run(files, firstSegment, nextSequence, new LogReplay.Sink() {
                @Override
                public void segment(long number) {}

                @Override
                public void batch(long sequence, byte[] bytes, int offset, int length) {
                    BatchCodec.decode(bytes, offset, length, batches);
                }

                @Override
                public void stream(LogPlace place, byte[] bytes, LogFormat.Frame frame) {
                    channels.replayed(place, bytes, frame);
                }

                @Override
                public void ended(long end) {}
            });
        } catch (NokvException e) {
            report.failed(e.file() == null ? files.segment(firstSegment) : e.file(), e);
        }
    }
}
