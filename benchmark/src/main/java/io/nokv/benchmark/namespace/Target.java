package io.nokv.benchmark.namespace;

/** A system under test, started empty. */
public interface Target extends AutoCloseable {
    /** The calls that a workload makes. */
    enum Calls {
        /** Those of {@link PathSession}, except for hard links. */
        BY_PATH,
        /** Hard links by path. */
        LINKS,
        /** Those of {@link Session}. */
        BY_INODE
    }

    /** As the table names it. */
    String name();

    /** Opens one client. It is a {@link Session} if the target supports calls by inode. */
    PathSession open();

    default boolean supports(Calls calls) {
        return true;
    }

    /** Returns false if the clients call native code, which would occupy all carriers of virtual threads. */
    default boolean allowsVirtualThreads() {
        return true;
    }

    @Override
    void close();
}
