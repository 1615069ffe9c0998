package io.nokv.fsmeta.api;

/** The evidence about a directory of a source that has left its path. It decides whether another directory may have its grants. */
public record FormerDirectory(long inode, long birthNs, long handle, int uid, long mtimeNs) {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    public static FormerDirectory of(Attributes stored) {
        SourceFacts facts = stored.facts();
        return new FormerDirectory(facts.inode(), facts.birthNs(), facts.handle(), stored.uid(), stored.mtimeNs());
    }

    /** Returns whether {@link #is} can ever hold. File systems reuse inode numbers, so the number alone is no proof. */
    public boolean isIdentified() {
        return inode != 0 && (birthNs != 0 || handle != 0);
    }

    /** Returns whether an entry is proven to stand for this directory. */
    public boolean is(SourceFacts facts) {
        return isIdentified() && inode == facts.inode()
                && (birthNs != 0 ? birthNs == facts.birthNs() : handle == facts.handle());
    }

    /**
     * Returns whether another directory is a restored copy. A restore keeps the owner, and sets the mtime back, which tar does in whole seconds.
     *
     * @param createdNs the birth time of the other directory, or else its ctime
     */
    public boolean isRestoredAs(int otherUid, long otherMtimeNs, long createdNs) {
        return otherUid == uid && otherMtimeNs < createdNs
                && (otherMtimeNs == mtimeNs || otherMtimeNs == mtimeNs - Math.floorMod(mtimeNs, NANOS_PER_SECOND));
    }
}
