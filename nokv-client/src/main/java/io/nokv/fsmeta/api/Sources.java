package io.nokv.fsmeta.api;

import java.util.List;

/** The external sources of directories, their scans, and the leases of their followers. Each change is a transaction of its own. Thread-safe. */
public interface Sources {
    /** The identity of a file in its source. A birth time of 0 is unknown, and matches any other. */
    record Identity(long inode, long birthNs) {
        public boolean matches(SourceFacts facts) {
            return inode == facts.inode() && (birthNs == 0 || facts.birthNs() == 0 || birthNs == facts.birthNs());
        }
    }

    /**
     * A name of an entry that has an identity.
     *
     * @param path relative to the searched directory, with one character per byte
     * @param isTrashed whether the entry is a directory in the trash, which had that path
     */
    record Match(String path, Entry entry, boolean isTrashed) {}

    /** Returns the sources of a mount by directory, at {@code version} or at the latest one for 0. */
    List<Source> list(String mount, long version);

    /**
     * Changes the source of a directory, and returns its new state, or its last one if it is dropped.
     *
     * @throws NamespaceException NOT_FOUND if the directory has been removed, or has no source and the change is no claim; otherwise as the change says
     */
    Source change(String mount, long directory, SourceChange change);

    /**
     * Returns the {@linkplain SourceFacts#isMapped mapped} entries below a directory that have these identities, with a few names of each. The result
     * covers the first of up to {@link Namespace#MAX_PAGE} identities, and as many more as fit into about 1 MiB.
     */
    List<List<Match>> find(String mount, long directory, List<Identity> identities);

    /** Returns the recorded sources of a mount by directory and address, at {@code version} or at the latest one for 0. */
    List<Import> imports(String mount, long version);

    /**
     * Records a step of a scan into a directory.
     *
     * @throws NamespaceException UNSUPPORTED before data format 8; NOT_FOUND if the directory has been removed
     */
    ScanStatus scan(String mount, long directory, ScanStep step);

    /** Returns a page of about 1 MiB of kept attributes. */
    KeptAttributes.Page kept(String mount, KeptAttributes.Query query);
}
