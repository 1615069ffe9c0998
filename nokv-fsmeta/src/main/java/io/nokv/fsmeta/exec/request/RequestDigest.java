package io.nokv.fsmeta.exec.request;

import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.record.session.RequestRecord;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** What a request asks, as 16 bytes: a prefix of the SHA-256 of all its fields. */
final class RequestDigest {
    /** Only cloned: a search among the providers costs more than the hash. */
    private static final MessageDigest SHA_256 = sha256();
    /** An unused digest, or null. Calls run on virtual threads, so a thread-local one would never be reused. */
    private static final AtomicReference<MessageDigest> SPARE = new AtomicReference<>();

    private RequestDigest() {}

    /** @param subtree whether it is a rename that only a directory takes part in */
    static byte[] of(List<? extends Operation> steps, boolean subtree) {
        ByteWriter out = new ByteWriter(128);
        if (subtree) {
            out.u8('S');
        }
        for (Operation step : steps) {
            write(out, step);
        }
        MessageDigest spare = SPARE.getAndSet(null);
        MessageDigest digest = spare == null ? newDigest() : spare;
        digest.update(out.array(), 0, out.size());
        byte[] hash = digest.digest();
        SPARE.set(digest);
        return Arrays.copyOf(hash, RequestRecord.DIGEST_BYTES);
    }

    private static MessageDigest newDigest() {
        try {
            return (MessageDigest) SHA_256.clone();
        } catch (CloneNotSupportedException e) {
            return sha256();
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java runtime has SHA-256", e);
        }
    }

    private static void write(ByteWriter out, Operation step) {
        text(out, step.mount());
        switch (step) {
            case Mutation.Create c -> {
                name(out.u8('C').u64(c.parent()), c.name());
                newInode(out, c.inode());
            }
            case Mutation.SetAttr s -> {
                out.u8('A').u64(s.inode());
                for (Number n : Arrays.asList(s.mode(), s.uid(), s.gid(), s.size(), s.atimeNs(), s.mtimeNs(),
                        s.ctimeNs())) {
                    number(out, n);
                }
                s.options().stream().sorted().forEach(option -> out.u8(option.ordinal()));
                if (s.facts() != null) {
                    // Stored digests, and those of the previous release, cover only these facts.
                    s.facts().inFormat5().write(out.u8('F'), 0);
                }
            }
            case Mutation.Link l -> name(out.u8('L').u64(l.inode()).u64(l.parent()), l.name());
            case Mutation.Open o -> out.u8('O').u64(o.inode()).u64(o.session());
            case Mutation.Close c -> out.u8('c').u64(c.inode()).u64(c.session());
            case Mutation.Unlink u -> name(out.u8('U').u64(u.parent()), u.name());
            case Mutation.RemoveDir r -> name(out.u8('D').u64(r.parent()), r.name());
            case Mutation.RemoveSubtree r -> name(out.u8('T').u64(r.parent()), r.name());
            case Mutation.Rename r -> {
                name(out.u8('R').u64(r.fromParent()), r.fromName());
                text(out, r.toMount());
                name(out.u64(r.toParent()), r.toName());
                out.u8(r.mode() == null ? 255 : r.mode().ordinal());
            }
            case Mutation.SetXattr s -> out.u8('X').u64(s.inode())
                    .bytes(s.name() == null ? new byte[0] : s.name().bytes())
                    .bytes(s.value() == null ? new byte[0] : s.value()).u8(s.mode() == null ? 255 : s.mode().ordinal());
            case Mutation.RemoveXattr r ->
                out.u8('x').u64(r.inode()).bytes(r.name() == null ? new byte[0] : r.name().bytes());
            case Mutation.WriteContent w -> ContentDigest.write(out.u8('W'), w);
            case MayFail m -> write(out.u8('?'), m.mutation());
            case Query.Lookup l -> name(out.u8('l').u64(l.parent()), l.name());
            case Query.GetAttr g -> out.u8('g').u64(g.inode());
            case Change c -> {
                write(out.u8('P').u8((c.mayFail() ? 1 : 0) | (c.replaces() ? 2 : 0)), c.mutation());
                path(out.u8('/'), c.path());
                path(out, c.toPath());
                newInode(out, c.parents());
                out.u8('/').u32(c.conditions().size());
                c.conditions().forEach(condition -> condition(out, condition));
            }
            case Query.LookupPath l -> path(out.u8('p'), l.path());
            case Query.Require r -> condition(out.u8('r'), r.condition());
            case FinishChanges f -> {
                out.u8('f').bytes(f.consumer().getBytes(StandardCharsets.UTF_8)).varint(f.ids().size());
                f.ids().forEach(out::u64);
            }
        }
    }

    private static void path(ByteWriter out, EntryPath path) {
        out.u8(path == null ? 255 : path.symlinks().ordinal());
        if (path != null) {
            out.u64(path.start()).bytes(path.bytes());
        }
    }

    private static void condition(ByteWriter out, Condition condition) {
        path(out.u8(condition.kind().ordinal()).u64(condition.value()).u8(condition.isOfDestination() ? 1 : 0),
                condition.path());
    }

    private static void newInode(ByteWriter out, NewInode n) {
        if (n == null) {
            out.u8(0);
            return;
        }
        out.u8(n.type() == null ? 255 : n.type().code()).u32(n.mode()).u32(n.uid()).u32(n.gid()).u64(n.size())
                .u64(n.rdev());
        out.u8(n.times() == null ? 0 : 1);
        if (n.times() != null) {
            out.u64(n.times().atimeNs()).u64(n.times().mtimeNs()).u64(n.times().ctimeNs());
        }
        out.bytes(n.target() == null ? new byte[0] : n.target());
        // The omitted values are left out: a retry may follow an attempt at an earlier server, which ignored them.
        if (n.inheritsGroup()) {
            out.u8(1);
        }
        if (n.facts() != null && !n.facts().inFormat9().isEmpty()) {
            n.facts().inFormat5().write(out.u8('F'), 0);
        }
        if (n.number() != 0) {
            out.u8('N').u64(n.number());
        }
    }

    private static void name(ByteWriter out, FileName name) {
        out.bytes(name == null ? new byte[0] : name.bytes());
    }

    private static void text(ByteWriter out, String text) {
        out.bytes(text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8));
    }

    private static void number(ByteWriter out, Number n) {
        out.u8(n == null ? 0 : 1);
        if (n != null) {
            out.u64(n.longValue());
        }
    }
}
