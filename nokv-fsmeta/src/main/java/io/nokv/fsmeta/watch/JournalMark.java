package io.nokv.fsmeta.watch;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a commit's annotation that journals need besides its events. Only a commit that concerns a journal has one.
 *
 * @param mounts the numbers of the mounts whose journals must record the commit
 * @param user the name of the authenticated user; empty if there is none
 * @param settings the written keys of users, quotas, snapshots and views
 * @param principal the name on whose behalf the user made the commit; empty if there is none. Earlier releases ignore it
 */
public record JournalMark(List<Long> mounts, String user, List<byte[]> settings, String principal) {
    /** Returns the mark of an annotation, or null if it has none. */
    public static @Nullable JournalMark of(byte[] annotation) {
        ByteReader in = Annotations.journalMark(annotation);
        if (in == null) {
            return null;
        }
        List<Long> mounts = new ArrayList<>(1);
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            mounts.add(in.varint());
        }
        String user = in.utf8();
        List<byte[]> settings = new ArrayList<>(0);
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            settings.add(in.bytes());
        }
        return new JournalMark(mounts, user, settings, in.remaining() == 0 ? "" : in.utf8());
    }

    /** Returns the annotation of a commit that has only this mark. */
    public byte[] toAnnotation() {
        return toAnnotation(List.of());
    }

    /** Returns the annotation of a commit that has this mark and some events. */
    public byte[] toAnnotation(List<FeedEvent> events) {
        return Annotations.join(Bytes.EMPTY, this, FeedEvents.encode(events));
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(32).varint(mounts.size());
        mounts.forEach(out::varint);
        out.bytes(user.getBytes(StandardCharsets.UTF_8)).varint(settings.size());
        settings.forEach(out::bytes);
        if (!principal.isEmpty()) {
            out.bytes(principal.getBytes(StandardCharsets.UTF_8));
        }
        return out.finish();
    }
}
