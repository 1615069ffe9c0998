package io.nokv.fsmeta.exec.change;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.SetAttrOption;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.function.UnaryOperator;

/**
 * SetAttr. Inode missing: NOT_FOUND; a size for what is neither file nor directory: INVALID_ARGUMENT. Rewrites the row
 * that has the attributes; a directory's mtime and ctime are deltas to its S row.
 */
final class SetAttrPrimitive {
    private SetAttrPrimitive() {}

    static MutationResult apply(MountChanges m, Mutation.SetAttr s) {
        return s.has(SetAttrOption.REFRESH) ? refresh(m, s) : update(m, s, before -> changed(m, s, before));
    }

    /** Stores the atime and the facts. No column index has them, so the row is written past those. */
    private static MutationResult refresh(MountChanges m, Mutation.SetAttr s) {
        FoundInode found = m.reads.inode(s.inode());
        if (found == null) {
            throw m.reads.noInode(s.inode());
        }
        Effects effects = new Effects(m);
        switch (found.record()) {
            case InodeRecord.Located at -> {
                Found dentry = m.reads.requireDentry(at.parent(), at.name());
                InodeBody before = ((DentryRecord.Embedded) dentry.record()).body();
                InodeBody after = refreshed(m, s, before, dentry.version());
                m.changes.txn.put(Keys.dentry(m.mount, at.parent(), at.name()),
                        new DentryRecord.Embedded(s.inode(), after).encode(at.parent()));
                DirectoryDigests.attributesWritten(m, at.parent(), before);
                effects.reallocate(at.parent(), before, after);
            }
            case InodeRecord.Whole whole -> {
                InodeBody after = refreshed(m, s, whole.body(), found.version());
                m.changes.txn.put(Keys.inode(m.mount, s.inode()),
                        new InodeRecord.Whole(after, whole.links(), whole.home()).encode());
                effects.reallocate(whole.home(), whole.body(), after);
            }
        }
        effects.write();
        return new MutationResult(0, m.reads.entryOf(s.inode()), null, false);
    }

    private static InodeBody refreshed(MountChanges m, Mutation.SetAttr s, InodeBody b, long rowVersion) {
        SourceFacts facts = (s.facts() == null ? b.facts() : replacing(m, b.facts(), s.facts()))
                .withLacksAtime(stillLacksAtime(s, b));
        IndexEntries.factsChanged(m, s.inode(), b.facts(), facts);
        return b.refreshed(s.atimeNs() == null ? b.atimeNs() : s.atimeNs(), facts, b.version(rowVersion));
    }

    /** Rewrites the attributes of the inode of {@code s} by {@code change}, and updates usage and watches. */
    static MutationResult update(MountChanges m, Mutation.SetAttr s, UnaryOperator<InodeBody> change) {
        FoundInode found = m.reads.inode(s.inode());
        if (found == null) {
            throw m.reads.noInode(s.inode());
        }
        Effects effects = new Effects(m);
        switch (found.record()) {
            case InodeRecord.Located at -> {
                Found dentry = m.reads.requireDentry(at.parent(), at.name());
                InodeBody before = ((DentryRecord.Embedded) dentry.record()).body();
                InodeBody after = change.apply(before);
                ClosedVersions.update(m, s.inode(), before, after);
                if (!onlyTimesOfADirectory(s, before)) {
                    m.txn.put(Keys.dentry(m.mount, at.parent(), at.name()),
                            new DentryRecord.Embedded(s.inode(), after).encode(at.parent()));
                }
                DirectoryDigests.attributesWritten(m, at.parent(), before);
                if (s.mode() != null || s.uid() != null || s.gid() != null) {
                    m.accessChanged(s.inode(), at, after);
                }
                effects.charge(at.parent(), after.size() - before.size(), 0).reallocate(at.parent(), before, after);
                effects.owned(before, after);
                m.event(WatchEvent.Kind.CHANGED, at.parent(), at.name(), s.inode());
                directory(m, effects, s, before);
            }
            case InodeRecord.Whole whole -> {
                InodeBody after = change.apply(whole.body());
                ClosedVersions.update(m, s.inode(), whole.body(), after);
                m.txn.put(Keys.inode(m.mount, s.inode()),
                        new InodeRecord.Whole(after, whole.links(), whole.home()).encode());
                if (whole.home() != 0) {
                    if (after.size() != whole.body().size()) {
                        LinkedScopes.resized(m, effects, s.inode(), whole.home(), after.size() - whole.body().size());
                    }
                    effects.owned(whole.body(), after).reallocate(whole.home(), whole.body(), after);
                }
                if (s.mode() != null || s.uid() != null || s.gid() != null) {
                    m.pathsChanged(s.inode(), after.type());
                }
                FirstNames.attributesChanged(m, s.inode(), found.version());
                directory(m, effects, s, whole.body());
            }
        }
        effects.write();
        Entry entry = found.record() instanceof InodeRecord.Located
                ? m.reads.entryOf(s.inode(), found)
                : m.reads.entryOf(s.inode());
        return new MutationResult(0, entry, null, false);
    }

    /** Writes the row that has the attributes of an inode as it is, unless the transaction has written it already. */
    static void rewrite(MountChanges m, long inode, boolean notifies) {
        FoundInode found = m.reads.inode(inode);
        if (found == null) {
            throw m.reads.noInode(inode);
        }
        InodeRecord.Located at = found.record() instanceof InodeRecord.Located located ? located : null;
        byte[] key = at == null ? Keys.inode(m.mount, inode) : Keys.dentry(m.mount, at.parent(), at.name());
        if (m.txn.written(key) != null) {
            return;
        }
        m.txn.put(key, switch (found.record()) {
            case InodeRecord.Whole whole ->
                new InodeRecord.Whole(whole.body().rewritten(), whole.links(), whole.home()).encode();
            case InodeRecord.Located(long parent, FileName name, _) -> {
                InodeBody body = ((DentryRecord.Embedded) m.reads.requireDentry(parent, name).record()).body();
                // The row may overwrite a concurrent refresh.
                DirectoryDigests.attributesWritten(m, parent, body);
                yield new DentryRecord.Embedded(inode, body.rewritten()).encode(parent);
            }
        });
        if (notifies && at == null) {
            FirstNames.attributesChanged(m, inode, found.version());
        } else if (notifies) {
            m.event(WatchEvent.Kind.CHANGED, at.parent(), at.name(), inode);
        }
    }

    /** Whether all that changes is in the S row. */
    private static boolean onlyTimesOfADirectory(Mutation.SetAttr s, InodeBody body) {
        return body.isDirectory() && s.mode() == null && s.uid() == null && s.gid() == null && s.size() == null
                && s.facts() == null && s.atimeNs() == null && !s.has(SetAttrOption.ATIME_NOW);
    }

    private static void directory(MountChanges m, Effects effects, Mutation.SetAttr s, InodeBody body) {
        if (body.isDirectory()) {
            Long mtime = s.has(SetAttrOption.MTIME_NOW) ? Long.valueOf(m.nowNs()) : s.mtimeNs();
            effects.status(s.inode()).times(s.inode(), mtime, s.ctimeNs());
            m.event(WatchEvent.Kind.CHANGED, s.inode(), null, s.inode());
        }
    }

    private static InodeBody changed(MountChanges m, Mutation.SetAttr s, InodeBody b) {
        long size = s.size() == null || s.has(SetAttrOption.SIZE_AT_LEAST) && b.size() > s.size()
                ? b.size()
                : s.size();
        if (size != b.size() && b.type() != FileType.FILE && !b.isDirectory()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot set the size of inode " + s.inode() + ": its type is " + b.type()
                            + ", not a regular file");
        }
        // A write that only clears the setuid or setgid bit must not widen an ACL that disagrees with the mode.
        if (s.mode() != null && b.hasXattrs() && (s.mode() == b.mode() || ((s.mode() ^ b.mode()) & 0777) != 0)) {
            XattrPrimitive.followMode(m, s.inode(), s.mode());
        }
        SourceFacts facts = s.facts() != null
                ? replacing(m, b.facts(), s.facts())
                : b.facts().after(size != b.size(), s.uid() != null && s.uid() != b.uid(),
                        s.gid() != null && s.gid() != b.gid());
        facts = facts.withLacksAtime(stillLacksAtime(s, b));
        // An import sets the source's ctime after each link that it has found there.
        if (s.facts() == null && s.ctimeNs() != null && s.ctimeNs() == facts.ctimeNs()) {
            facts = facts.withUnconfirmed(false);
        }
        IndexEntries.factsChanged(m, s.inode(), b.facts(), facts);
        boolean directory = b.isDirectory();
        long mtime = directory ? 0 : time(m, s.has(SetAttrOption.MTIME_NOW), s.mtimeNs(), b.mtimeNs());
        long ctime = directory
                ? 0
                : s.ctimeNs() != null
                        ? s.ctimeNs()
                        : size != b.size() ? ContentPrimitive.ctimeOfNewBytes(m, b) : m.touched(b).ctimeNs();
        InodeBody after = new InodeBody(b.type(), s.mode() != null ? s.mode() : b.mode(),
                s.uid() != null ? s.uid() : b.uid(),
                s.gid() != null ? s.gid() : b.gid(), size, b.rdev(),
                time(m, s.has(SetAttrOption.ATIME_NOW), s.atimeNs(), b.atimeNs()), mtime, ctime, b.createdNs(),
                b.target(), b.hasXattrs(), b.hasContent(), facts, 0, b.creator());
        return ContentPrimitive.resize(m, s.inode(), b, after);
    }

    private static boolean stillLacksAtime(Mutation.SetAttr s, InodeBody before) {
        return before.facts().lacksAtime() && s.atimeNs() == null && !s.has(SetAttrOption.ATIME_NOW);
    }

    /** Returns the facts without those that the active storage format lacks. */
    static SourceFacts storable(MountChanges m, SourceFacts facts) {
        // A gateway sends a request for each check of an inactive feature, so a transaction does not repeat the check.
        if (facts.needsFormat10() && !m.dropsNewFacts) {
            m.dropsNewFacts = !m.changes.shared.runner.isActive(FormatFeature.LINK_COUNTS_AND_UNKNOWN_ATIMES);
        }
        return m.dropsNewFacts ? facts.inFormat9() : facts;
    }

    private static long time(MountChanges m, boolean now, Long given, long before) {
        return now ? m.present(before) : given != null ? given : before;
    }

    /** Returns the facts to store. The entry keeps its source unless they name one, which the commands of earlier releases never do. */
    private static SourceFacts replacing(MountChanges m, SourceFacts stored, SourceFacts offered) {
        SourceFacts given = storable(m, offered);
        return given.source() == 0
                ? given.withSource(stored.source(), stored.isShared()).withUnconfirmed(stored.isUnconfirmed())
                : given;
    }
}
