package io.nokv.fsmeta.watch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.record.Inodes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The annotation of a commit: {@code version varint:count event*}, an event being kind, mount, mount name, directory,
 * name, inode, and for a rename the other directory and name. An empty name stands for none. Several events
 * of one hard-linked inode are written together, as {@link ChangedNames}.
 */
public final class FeedEvents {
    private static final int VERSION = 1;
    private static final int MOST_EVENTS = 10_000_000;
    /** Of an event. */
    private static final int USUAL_BYTES = 48;

    private FeedEvents() {}

    public static byte[] encode(List<? extends Announcement> told) {
        int count = 0;
        int bytes = 0;
        for (Announcement each : told) {
            count += each.count();
            bytes += each instanceof Announcement.Encoded encoded ? encoded.bytes().length : USUAL_BYTES;
        }
        ByteWriter out = new ByteWriter(USUAL_BYTES + bytes);
        out.u8(VERSION).varint(count);
        write(out, told);
        return out.toBytes();
    }

    private static void write(ByteWriter out, List<? extends Announcement> told) {
        String mountName = null;
        byte[] mountBytes = null;
        for (Announcement each : told) {
            if (!(each instanceof FeedEvent e)) {
                out.raw(((Announcement.Encoded) each).bytes());
                continue;
            }
            if (!e.mountName().equals(mountName)) {
                mountName = e.mountName();
                mountBytes = mountName.getBytes(StandardCharsets.UTF_8);
            }
            out.u8(e.kind().ordinal()).varint(e.mount()).bytes(mountBytes).varint(e.directory());
            name(out, e.name());
            out.varint(e.inode()).varint(e.otherDirectory());
            name(out, e.otherName());
        }
    }

    private static void name(ByteWriter out, FileName name) {
        if (name == null) {
            out.varint(0);
        } else {
            out.bytes(name.bytes());
        }
    }

    /** How many events {@link #encode} wrote. */
    public static int count(byte[] annotation) {
        ByteReader in = Annotations.events(annotation);
        header(in);
        return in.varint(MOST_EVENTS);
    }

    private static void header(ByteReader in) {
        int version = in.u8();
        if (version != VERSION) {
            throw new NokvException(FailureCode.CORRUPTION,
                    "an event in the change log has the unknown format version " + version
                            + "; it is damaged or was written by a newer release");
        }
    }

    /** A receiver of the directories in which an annotation has events. */
    interface Places {
        /** @param isHolder whether the event may start a {@link RemovedTree} */
        void event(long mount, long directory, boolean isHolder);

        /** Receives a directory with a new label, or with a name of a changed, hard-linked inode. */
        default void otherName(long mount, long directory) {
            event(mount, directory, false);
        }
    }

    /** Passes the directories of the events to {@code places}. Decodes nothing else. */
    static void visit(byte[] annotation, Places places) {
        ByteReader in = Annotations.events(annotation);
        header(in);
        for (int left = in.varint(MOST_EVENTS); left > 0; left--) {
            int kind = in.u8();
            if (kind == ChangedNames.KIND) {
                ChangedNames names = new ChangedNames(in);
                names.directories(directory -> places.otherName(names.mount, directory));
                left -= names.count - 1;
                continue;
            }
            long mount = in.varint();
            in.skipBytes();
            long directory = in.varint();
            if (kind == WatchEvent.Kind.LABELED.ordinal()) {
                // The commit of a label need not write a row of the directory.
                places.otherName(mount, directory);
            } else {
                places.event(mount, directory, kind == WatchEvent.Kind.CREATED.ordinal() && Inodes.isTrash(directory));
            }
            in.skipBytes();
            in.varint();
            in.varint();
            in.skipBytes();
        }
    }

    /** Returns whether an event is of the directory, or may start a {@link RemovedTree} in its mount. */
    static boolean concern(byte[] annotation, ChangeFeed.Watched watched) {
        boolean[] found = {false};
        visit(annotation, (mount, directory, isHolder) -> found[0] |= mount == watched.mount()
                && (directory == watched.directory() || isHolder));
        return found[0];
    }

    /** Whether one of the events is of a mount whose number {@code mounts} takes; a commit without events or with pages may be of any. */
    public static boolean concern(byte[] annotation, LongPredicate mounts) {
        List<FeedEvent> events = PagedEvents.of(annotation) == null ? decode(annotation) : List.of();
        return events.isEmpty() || events.stream().anyMatch(event -> mounts.test(event.mount()));
    }

    /** Tells {@code consumer} of every inode of the mount that something happened to, perhaps more than once. */
    public static void inodes(byte[] annotation, long mount, LongConsumer consumer) {
        ByteReader in = Annotations.events(annotation);
        header(in);
        for (int left = in.varint(MOST_EVENTS); left > 0; left--) {
            if (in.u8() == ChangedNames.KIND) {
                ChangedNames names = new ChangedNames(in);
                names.skip();
                if (names.mount == mount) {
                    consumer.accept(names.inode);
                }
                left -= names.count - 1;
                continue;
            }
            boolean wanted = in.varint() == mount;
            in.skipBytes();
            in.varint();
            in.skipBytes();
            long inode = in.varint();
            if (wanted) {
                consumer.accept(inode);
            }
            in.varint();
            in.skipBytes();
        }
    }

    public static List<FeedEvent> decode(byte[] annotation) {
        ByteReader in = Annotations.events(annotation);
        header(in);
        int count = in.varint(MOST_EVENTS);
        List<FeedEvent> events = new ArrayList<>(Math.min(count, 1_024));
        WatchEvent.Kind[] kinds = WatchEvent.Kind.values();
        while (events.size() < count) {
            int code = in.u8();
            if (code == ChangedNames.KIND) {
                new ChangedNames(in).decodeInto(events);
                continue;
            }
            WatchEvent.Kind kind = kinds[code];
            long mount = in.varint();
            String mountName = new String(in.bytes(), StandardCharsets.UTF_8);
            long directory = in.varint();
            FileName name = name(in);
            long inode = in.varint();
            long otherDirectory = in.varint();
            events.add(new FeedEvent(kind, mount, mountName, directory, name, inode, otherDirectory, name(in)));
        }
        in.end();
        return events;
    }

    private static FileName name(ByteReader in) {
        byte[] bytes = in.bytes();
        return bytes.length == 0 ? null : FileName.of(bytes);
    }
}
